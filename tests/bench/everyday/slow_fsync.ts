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
