// A program for tests: it uses up the descriptors of its process, works on files in the directory
// that it is given while they are synced, and writes what came of it as JSON.

import type { StorageError } from "../storage_error.ts";
import { RealDisk } from "./real_disk.ts";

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
    // That was the last one.
  }
}

const rounds: number[][] = [];
for (let at = 0; at < 3; at++) {
  useUp();
  const syncing = file.syncData();
  file.write(new Uint8Array([at + 1, 9]), 0, 2, at);
  file.truncate(at + 1);
  const buffer = new Uint8Array(8);
  const synced = file.syncDataNow!() || file.sync();
  rounds.push([file.size(), file.readSync(buffer, 0), await file.read(buffer, 0)]);
  await Promise.all([syncing, synced]);
}

let refusal: string | null = null;
const syncing = renamed.sync();
try {
  renamed.write(new Uint8Array(1), 0, 1, 0);
} catch (error) {
  refusal = (error as StorageError).code;
}
await syncing;
Deno.stdout.writeSync(new TextEncoder().encode(JSON.stringify({ rounds, refusal })));
