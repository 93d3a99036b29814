// File helpers of the broker process.

import { readText } from "@felix/service";
import { RealDisk } from "@felix/storage";
import { dirname } from "@std/path";
import type { KeyFile } from "../auth/key_source.ts";

/** A version string that changes when the file does; `null` if the file cannot be read. */
export function fileVersion(path: string): string | null {
  try {
    const { mtime, size, ino } = Deno.statSync(path);
    return `${mtime?.getTime() ?? 0}:${size}:${ino ?? 0}`;
  } catch {
    return null;
  }
}

/** File access for the token verifier's key file. */
export const keyFile: KeyFile = {
  version: fileVersion,
  read: readText,
};

/** Replaces the file atomically: a reader sees either the old or the new contents. */
export function replaceFile(path: string, text: string, mode: number): void {
  const temporary = `${path}.${Deno.pid}.tmp`;
  Deno.writeTextFileSync(temporary, text, { mode });
  Deno.renameSync(temporary, path);
}

/** Like `replaceFile`, but fsynced, for a secret that exists nowhere else. */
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
