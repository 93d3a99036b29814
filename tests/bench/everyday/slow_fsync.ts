// Makes fsyncs slower, as on a disk in a cloud, by a library that Linux loads into each process.

import { temporaryFolder } from "../../support/temporary_folder.ts";

/** Adds `delayMs` to every fsync of the processes that are started from now on. Needs `cc`. */
export async function delayFsyncs(resources: AsyncDisposableStack, delayMs: number): Promise<void> {
  const { path } = resources.use(await temporaryFolder("felix-bench-"));
  const delayed = (name: string) =>
    `int ${name}(int fd) { usleep(${delayMs * 1000}); return syscall(SYS_${name}, fd); }`;
  const source = ["#include <sys/syscall.h>", "#include <unistd.h>"];
  source.push(delayed("fsync"), delayed("fdatasync"));
  await Deno.writeTextFile(`${path}/slow.c`, source.join("\n"));
  const args = ["-shared", "-fPIC", "-o", "slow.so", "slow.c"];
  const { success } = await new Deno.Command("cc", { args, cwd: path }).spawn().status;
  if (!success) throw new Error("cc could not compile the library that delays fsyncs");
  Deno.env.set("LD_PRELOAD", `${path}/slow.so`);
}

/**
 * Gives the library to every child of this process. A development broker of any checkout is started
 * with only the variables that it reads, and would otherwise keep the fast disk.
 */
export function passOnDelay(): void {
  const LD_PRELOAD = Deno.env.get("LD_PRELOAD") ?? "";
  if (LD_PRELOAD === "") return;
  Deno.Command = class extends Deno.Command {
    constructor(command: string | URL, options: Deno.CommandOptions = {}) {
      super(command, { ...options, env: { ...options.env, LD_PRELOAD } });
    }
  };
}

/** @throws {Error} if fsyncs are to be delayed, and the process has not loaded the library */
export function checkDelay(pid: number): void {
  const library = Deno.env.get("LD_PRELOAD");
  if (!library?.endsWith("/slow.so")) return;
  const { success } = new Deno.Command("grep", { args: ["-qF", library, `/proc/${pid}/maps`] })
    .outputSync();
  if (!success) throw new Error(`the fsyncs of process ${pid} are not delayed`);
}
