// Reads one shard as `felix backup create` does, but into memory and at the
// caller's pace.

import type { FelixClient } from "@felix/client";
import type { BackupShard } from "@felix/wire";
import { Site } from "../../cli/backup/site.ts";

/** How long a transfer that fails is retried. */
const TIMEOUT_MS = 5000;

/**
 * The stored records of all the shard's logs, as Latin-1 text. The broker retains them while
 * `beforePage` waits.
 */
export async function backUpShard(
  client: FelixClient,
  shard: BackupShard,
  beforePage: () => Promise<void>,
): Promise<string> {
  return await new Site(client, TIMEOUT_MS).transfer({
    request: { type: "deno.backup_open", shard, held: [] },
    opened: "deno.backup_opened",
    async run(stream, { logs }) {
      let text = "";
      for (const { base, next } of logs) {
        for (let position = Number(base); position < next;) {
          await beforePage();
          stream.send({ type: "deno.backup_read" });
          const page = await stream.page();
          text += new TextDecoder("latin1").decode(page.records);
          position = page.next;
        }
      }
      return text;
    },
  });
}

/** The clock of the shard's leader, as a snapshot states it. */
export function clockOf(
  client: FelixClient,
  shard: BackupShard,
): Promise<{ nowMs: number; steadyMs: number }> {
  return new Site(client, TIMEOUT_MS).transfer({
    request: { type: "deno.backup_open", shard, held: [] },
    opened: "deno.backup_opened",
    run: (_, { now_micros, steady_ms }) =>
      Promise.resolve({ nowMs: Number(now_micros) / 1000, steadyMs: Number(steady_ms) }),
  });
}
