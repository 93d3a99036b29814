// A test program that exhausts its file descriptors, uses files in the given directory during an
// fsync, and prints the results as JSON.

import type { StorageError } from "../../storage_error.ts";
import type { DiskFile } from "../disk.ts";
import { RealDisk } from "../real_disk.ts";

// Deno sets up its signal handling late, and panics if no descriptor is free by then.
const ignore = (): void => {};
Deno.addSignalListener("SIGTERM", ignore);
Deno.removeSignalListener("SIGTERM", ignore);

const [root] = Deno.args;
const disk = new RealDisk();
const file = disk.open(`${root}/file`, "create");
const renamed = disk.open(`${root}/name`, "create");
disk.rename(`${root}/name`, `${root}/renamed`);
disk.open(`${root}/name`, "create").close();
const held: Deno.FsFile[] = [];

function useUp(): void {
  try {
    for (;;) held.push(Deno.openSync(`${root}/file`));
  } catch {
    // No descriptors are left.
  }
}

/**
 * Starts an fsync while no file descriptor is free, so that it must use the file's own one.
 * Retries, because a runtime thread may have freed a descriptor after `useUp` took them all.
 */
async function occupy(target: DiskFile): Promise<{ syncing: Promise<void> }> {
  for (let tries = 0; tries < 100; tries++) {
    useUp();
    const syncing = target.syncData();
    if (!target.syncDataNow!()) return { syncing };
    await syncing;
  }
  throw new Error("no sync took the descriptor of its file");
}

const rounds: number[][] = [];
for (let at = 0; at < 3; at++) {
  const { syncing } = await occupy(file);
  file.write(new Uint8Array([at + 1, 9]), 0, 2, at);
  file.truncate(at + 1);
  const buffer = new Uint8Array(8);
  const synced = file.sync();
  rounds.push([file.size(), file.readSync(buffer, 0), await file.read(buffer, 0)]);
  await Promise.all([syncing, synced]);
}

let refusal: string | null = null;
const { syncing } = await occupy(renamed);
try {
  renamed.write(new Uint8Array(1), 0, 1, 0);
} catch (error) {
  refusal = (error as StorageError).code;
}
await syncing;
Deno.stdout.writeSync(new TextEncoder().encode(JSON.stringify({ rounds, refusal })));
