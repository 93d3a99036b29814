// The few file operations of the broker process, each with the answer that its caller needs.

import { readText } from "@felix/service";
import { RealDisk } from "@felix/storage";
import { dirname } from "@std/path";
import type { KeyFile } from "../auth/key_source.ts";

/** Something that changes when the file does; `null`: there is no file to look at. */
export function fileVersion(path: string): string | null {
  try {
    const { mtime, size, ino } = Deno.statSync(path);
    return `${mtime?.getTime() ?? 0}:${size}:${ino ?? 0}`;
  } catch {
    return null;
  }
}

/** The key file as the token verifier looks at it. */
export const keyFile: KeyFile = {
  version: fileVersion,
  read: readText,
};

/** Puts `text` at `path` in one step: a reader sees the old file or the new one. */
export function replaceFile(path: string, text: string, mode: number): void {
  const temporary = `${path}.${Deno.pid}.tmp`;
  Deno.writeTextFileSync(temporary, text, { mode });
  Deno.renameSync(temporary, path);
}

/** Like `replaceFile`, for a secret that exists nowhere else: resolves when it is on the device. */
export async function replaceSecret(path: string, text: string): Promise<void> {
  const temporary = `${path}.${Deno.pid}.tmp`;
  await Deno.writeTextFile(temporary, text, { mode: 0o600 });
  {
    using file = await Deno.open(temporary);
    await file.sync();
  }
  await Deno.rename(temporary, path);
  await new RealDisk().syncDirectory(dirname(path));
}

/** Removes a file that may be gone already. */
export function removeIfThere(path: string): void {
  try {
    Deno.removeSync(path);
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}
