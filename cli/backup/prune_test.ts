// Which backups a pruning spares after a restore into a new cluster.

import { assertEquals } from "@std/assert";
import type { BackupFolder } from "./folder.ts";
import { type Manifest, type Resource, shardId } from "./manifest.ts";
import { prune } from "./prune.ts";

/** Prunes to one backup. Each is given by its streams; `a<` is a stream `a` that was restored. */
async function retainedOf(...backups: string[][]): Promise<number[]> {
  const manifests = backups.map((names, at) => {
    const streams = names.map((name) => ({
      ...{ tenant_id: "t", namespace: "n", stream: name[0], shards: 1 },
      ...name.endsWith("<") && { restored_from: "first" },
    })) as unknown as Resource[];
    const logs = [{ pieces: [{ file: `${at}`, bytes: 1, crc32: 0 }] }];
    const shards = Object.fromEntries(streams.map((each) => [shardId(each, 0), logs]));
    return { number: at + 1, metadata: { streams, caches: [] }, shards, outdated: [] };
  }) as unknown as Manifest[];
  const folder = {
    usable: () => manifests,
    numbers: () => manifests.map(({ number }) => number),
    damageOf: () => null,
    remove: () => true,
    partial: () => ({}),
    removeDataExcept: () => 0,
  } as unknown as BackupFolder;
  return (await prune(folder, 1)).retained.map(({ backup }) => backup);
}

Deno.test("the old cluster's last backup stays until all its streams are restored", async () => {
  assertEquals(await retainedOf(["a", "b"], ["a", "b"], ["a<"], ["a<"]), [2]);
  assertEquals(await retainedOf(["a", "b"], ["a<", "c"]), [1]);
  assertEquals(await retainedOf(["a", "b"], ["a<"], ["a<", "b<"]), []);
  assertEquals(await retainedOf(["a", "b", "c"], ["a<", "b"]), []);
});
