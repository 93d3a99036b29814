// Batches without a producer, under a power loss after every disk operation and again during
// recovery. The log finds a torn batch, so that each is whole or absent, and none that was
// acknowledged is lost (spec/semantics.md §3.4).

import { assert, assertEquals } from "@std/assert";
import { anonymousTag, type NewRecord, RecordKind } from "@felix/storage";
import type { SegmentLog, SimulatedDisk } from "@felix/storage";
import { everyCrash } from "../crash_points.ts";
import { readAll } from "./history.ts";
import { logsOf, untilPowerLoss } from "./simulated_log.ts";

const { openLog } = logsOf(400);
/** A batch is a word, with a record for each letter. */
const WORDS = ["abc", "d", "efghijk", "l", "mnopq", "rs", "tuv"];
const WHOLES = ["", ...WORDS.map((_, at) => WORDS.slice(0, at + 1).join(""))];

function recordsOf(word: string): NewRecord[] {
  return [...word].map((letter, at) => {
    const payload = new TextEncoder().encode(letter);
    if (at > 0) return { payload, kind: RecordKind.batchContinuation };
    return word.length > 1 ? { payload, tag: anonymousTag(word.length) } : { payload };
  });
}

/** Opens the log and drops a torn batch, as a broker does before it serves the shard. */
async function recover(disk: SimulatedDisk): Promise<SegmentLog> {
  const log = await openLog(disk);
  const torn = log.producers!.openBatch(log.tail);
  if (torn !== null) await log.truncate(torn.first);
  return log;
}

Deno.test("crash points: a batch is whole or absent", async () => {
  await everyCrash<string>({
    async live(disk) {
      let acknowledged = "";
      await untilPowerLoss(disk, async () => {
        const log = await openLog(disk);
        for (const word of WORDS) {
          await log.append(recordsOf(word));
          acknowledged += word;
        }
      });
      return acknowledged;
    },
    recover,
    async check(disk, acknowledged) {
      const log = await recover(disk);
      const records = await readAll(log);
      const held = records.map(({ payload }) => new TextDecoder().decode(payload)).join("");
      assert(WHOLES.includes(held), `a part of a batch is stored: ${held}`);
      assert(held.startsWith(acknowledged), `${held} lacks a part of ${acknowledged}`);
      assertEquals(log.producers!.size, 0);
    },
  });
});
