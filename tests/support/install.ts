// Installs third-party programs and libraries into `.peers/`, once. Rule: what cannot be installed
// fails the check that needs it.

import { dirname } from "@std/path";
import { REPOSITORY_ROOT } from "./repository.ts";

const CACHE = new URL(".peers", REPOSITORY_ROOT).pathname;
const INSTALL_TIMEOUT_MS = 900_000;

/** A client could not be installed; `message` has the tool's output. */
export class InstallFailed extends Error {
  override readonly name = "InstallFailed";
  readonly code = "install_failed";
}

/** Returns the folder `.peers/NAME`, running `script` in it first unless it is installed. */
export async function installedPeer(name: string, script: string): Promise<string> {
  const folder = `${CACHE}/${name}`;
  await Deno.mkdir(dirname(folder), { recursive: true });
  using lock = await Deno.open(`${folder}.lock`, { create: true, write: true });
  await lock.lock(true);
  await run(
    CACHE,
    `if [ -e ${name}/.installed ]; then exit; fi
     rm -rf ${name}; mkdir ${name}; cd ${name}
     (${script})
     touch .installed`,
  );
  return folder;
}

/** Runs a shell script; resolves to its output. @throws {InstallFailed} */
export async function run(cwd: string, script: string): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command("bash", {
    args: ["-euo", "pipefail", "-c", script],
    cwd,
    signal: AbortSignal.timeout(INSTALL_TIMEOUT_MS),
  }).output();
  const decoder = new TextDecoder();
  if (!success) throw new InstallFailed(script + decoder.decode(stdout) + decoder.decode(stderr));
  return decoder.decode(stdout);
}
