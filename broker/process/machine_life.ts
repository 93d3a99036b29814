// Whether the machine may have lost power since a data directory was written to: then what was not
// synced is gone, and a leader may have sent it to others before (spec/replication.md §8.1). Rule:
// where nobody can tell it counts as lost.

import { readWhole, writeFileSynced } from "@felix/storage";
import type { Disk } from "@felix/storage";

const NAME = "written-since";
/** What stands there when every log was closed. */
const CLOSED = "closed";
/** A clock that is set by less than this leaves a machine's start where it was. */
const TOLERANCE_SECONDS = 5;

/** When the machine started, in seconds since 1970; `null`: this process may not know. */
function machineStart(): number | null {
  const { state } = Deno.permissions.querySync({ name: "sys", kind: "osUptime" });
  return state === "granted" ? Math.round(Date.now() / 1000 - Deno.osUptime()) : null;
}

/**
 * Notes that the directory `root` is written to from now on, on a machine that started at `start`.
 * Answers whether records may be gone that were there before. @throws {StorageError}
 */
export async function beginWriting(
  disk: Disk,
  root: string,
  start: number | null = machineStart(),
): Promise<boolean> {
  const path = `${root}/${NAME}`;
  const bytes = await readWhole(disk, path);
  // Earlier releases sent nothing that they had not synced.
  const said = bytes === null ? CLOSED : new TextDecoder().decode(bytes);
  await write(disk, path, `${start ?? "unknown"}`);
  const isSameLife = start !== null && Math.abs(Number(said) - start) < TOLERANCE_SECONDS;
  return said !== CLOSED && !isSameLife;
}

/** Notes that every log of the directory was closed. @throws {StorageError} */
export async function endWriting(disk: Disk, root: string): Promise<void> {
  await write(disk, `${root}/${NAME}`, CLOSED);
}

async function write(disk: Disk, path: string, text: string): Promise<void> {
  const draft = `${path}.new`;
  if (disk.fileSize(draft) !== null) disk.unlink(draft);
  await writeFileSynced(disk, draft, new TextEncoder().encode(text));
  disk.rename(draft, path);
  await disk.syncDirectory(path.slice(0, path.lastIndexOf("/")));
}
