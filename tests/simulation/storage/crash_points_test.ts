// Simulates a power loss after every operation on a log, in every crash shape, and again after
// every operation of the recovery. Nothing acknowledged is lost, nothing is invented, and a second
// opening changes nothing (storage/README.md S3, S4, S5).

import { assertEquals } from "@std/assert";
import { type NewRecord, RecordKind, type SegmentLog, type SimulatedDisk } from "@felix/storage";
import { everyCrash } from "../crash_points.ts";
import { History, readAll } from "./history.ts";
import { everyByte, logsOf, untilPowerLoss } from "./simulated_log.ts";

const { openLog } = logsOf(160);

type Step = (log: SegmentLog, history: History) => Promise<void>;

const record = (text: string, kind: NewRecord["kind"]): NewRecord => ({
  payload: new TextEncoder().encode(text),
  ...(kind === undefined ? {} : { kind }),
});

function append(texts: string[], kind?: NewRecord["kind"]): Step {
  return async (log, history) => {
    history.attempt(texts);
    const { next } = await log.append(texts.map((text) => record(text, kind)));
    history.acknowledge(next);
  };
}

/** Concurrent appends: they may share a flush, or be separated by a segment roll. */
function appendTogether(texts: string[]): Step {
  return async (log, history) => {
    history.attempt(texts);
    await Promise.all(texts.map(async (text) => {
      const { next } = await log.append([record(text, undefined)]);
      history.acknowledge(next);
    }));
  };
}

function truncate(offset: number): Step {
  return async (log, history) => {
    history.cut(offset);
    await log.truncate(offset);
    history.cutDone();
  };
}

function reset(base: number): Step {
  return async (log, history) => {
    history.cut(0, base);
    await log.reset(base);
    history.cutDone();
    history.acknowledge(base);
  };
}

function trim(offset: number): Step {
  return async (log, history) => {
    history.trim(offset);
    await log.trimBefore(offset);
  };
}

const retain: Step = async (log, history) => {
  history.trim(log.tail);
  await log.retain({ maxBytes: 200 }, 1000);
};

const roll: Step = async (log) => {
  await log.roll();
};

const words = (from: number, count: number) =>
  Array.from({ length: count }, (_, at) => `record ${from + at}`);

const SCENARIOS: Record<string, Step[]> = {
  append: [append(["a"]), append(["b", "c"]), append(["d"]), appendTogether(["e", "f", "g"])],
  roll: [
    append(words(0, 3)),
    append(words(3, 3)),
    append(words(6, 1)),
    roll,
    roll,
    append(words(7, 2)),
    append(["x".repeat(400)]),
    appendTogether(words(10, 12)),
  ],
  "versions": [
    append(["plain"]),
    append(["generation"], RecordKind.generationStart),
    append(["commit"], RecordKind.commit),
    append(["plain again"]),
  ],
  truncate: [
    append(words(0, 3)),
    append(words(3, 3)),
    append(words(6, 3)),
    truncate(7),
    append(["other"]),
    truncate(4),
    append(words(20, 5)),
    truncate(3),
    append(["at the edge of a segment"]),
    truncate(0),
    append(["from nothing"]),
  ],
  "truncations after a segment that was left empty": [
    append(words(0, 2)),
    roll,
    append(["generation"], RecordKind.generationStart),
    truncate(1),
    append(words(3, 3)),
    append(words(6, 3)),
  ],
  "a reset of a log whose first segment was left empty": [
    append(["generation"], RecordKind.generationStart),
    append(words(1, 3)),
    reset(100),
    append(["a hundred"]),
  ],
  "reset": [append(words(0, 4)), append(words(4, 4)), reset(100), append(["a hundred"])],
  retention: [
    append(words(0, 4)),
    append(words(4, 4)),
    append(words(8, 4)),
    trim(5),
    append(words(12, 4)),
    append(words(16, 4)),
    retain,
    append(["after"]),
  ],
};

/** Runs a scenario until its end or a power loss. */
async function run(disk: SimulatedDisk, steps: Step[], history: History): Promise<void> {
  await untilPowerLoss(disk, async () => {
    const log = await openLog(disk);
    for (const step of steps) await step(log, history);
    await log.close();
  });
}

/** Recovers, checks the log against the history, reopens it, and writes again. */
async function checkRecovered(disk: SimulatedDisk, history: History): Promise<void> {
  let log = await openLog(disk);
  const records = await readAll(log);
  history.check(log.base, records);
  const after = everyByte(disk);
  log = await openLog(disk.afterCrash({ names: "kept", data: "kept" }));
  assertEquals(await readAll(log), records);
  const again = disk.afterCrash({ names: "lost", data: "lost" });
  log = await openLog(again);
  assertEquals(await readAll(log), records, "what was recovered is durable");
  assertEquals(everyByte(again), after, "a second opening changes nothing");
  const { first } = await log.append([record("new", undefined)]);
  assertEquals(first, log.base + records.length);
  assertEquals((await readAll(log)).length, records.length + 1);
}

for (const [name, steps] of Object.entries(SCENARIOS)) {
  Deno.test(`crash points: ${name}`, async () => {
    const { operations, states } = await everyCrash({
      async live(disk) {
        const history = new History();
        await run(disk, steps, history);
        return history;
      },
      recover: (disk) => openLog(disk),
      check: checkRecovered,
    });
    const visited = `${name}: ${operations} operations, ${states} states\n`;
    Deno.stdout.writeSync(new TextEncoder().encode(visited));
  });
}
