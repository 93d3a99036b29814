// `deno task test kafka-oracle [--seed N] [--seeds N] [--only STEP]`: sends the same seeded
// sequences of requests to Felix and to Apache Kafka, step by step. Rule: it fails on any
// difference in what a client sees that `differences.ts` does not list.

import { parseArgs } from "node:util";
import { Random } from "../../simulation/random.ts";
import { print } from "../../support/print.ts";
import { TEST_SEED } from "../../support/seed.ts";
import { configure } from "./config_steps.ts";
import { type Difference, DIFFERENCES } from "./differences.ts";
import { GROUP_STEPS } from "./group_steps.ts";
import { consume, RECORD_STEPS } from "./record_steps.ts";
import { type Server, startFelix, startKafka } from "./servers.ts";
import { Session, type Step } from "./session.ts";
import { createTopic, deleteTopic, TOPIC_STEPS } from "./topic_steps.ts";

const STEPS_PER_SEQUENCE = 30;
/** `felix dev` changes one topic at a time, so on a busy machine more would time out. */
const CONCURRENT_SEQUENCES = 8;
/** A write that only one server accepted. The rest of its sequence could not be compared. */
const ONE_SIDED_WRITE = [
  /\) (Produce|Offset(Commit|Delete)|Delete\w+)\S*errorCode: (Felix 0,|.*Kafka 0$)/,
  /\) (Join|Sync|Leave)Group\S*errorCode: (Felix 0,|.*Kafka 0$)/,
  /^produce.*\) end:|baseOffset|created:|failed at/,
];
const text = { type: "string" } as const;
const { values } = parseArgs({ options: { seed: text, seeds: text, only: text } });
const { produce, produceOnce, fetch } = RECORD_STEPS;
const { rebalance, commit } = GROUP_STEPS;
/** The steps that build up state are listed repeatedly, so that they are drawn more often. */
const STEPS = [
  TOPIC_STEPS,
  RECORD_STEPS,
  GROUP_STEPS,
  { configure },
  ...Array(3).fill({ produce, produceOnce, fetch, rebalance, commit }),
].flatMap((steps) => Object.entries<Step>(steps))
  .filter(([name]) => name === (values.only ?? name));

const firstSeed = Number(values.seed ?? TEST_SEED);
const seeds = Number(values.seeds ?? 1000);
const listed = new Map<Difference, number>();
/** The seeds of each unlisted difference, by its line without versions. */
const unlisted = new Map<string, number[]>();

/** A line for each field that differs. A field that one side lacks counts only if no other does. */
function differingLines(step: string, felix: Session, kafka: Session): string[] {
  const paths = [...new Set([...felix.seen.keys(), ...kafka.seen.keys()])]
    .filter((path) => felix.seen.get(path) !== kafka.seen.get(path));
  const shared = paths.filter((path) => felix.seen.has(path) && kafka.seen.has(path));
  // What follows a refusal on one side only is no further difference.
  const refusal = shared.find((path) => step === "configure" && /^(Create|altered)/.test(path));
  if (refusal !== undefined) shared.splice(0, Infinity, refusal);
  const ends = paths.includes("end") ? ["end"] : paths;
  return (shared.length > 0 ? shared : ends).map((path) =>
    `${step} (${felix.choices.join("; ")}) ${path}: ` +
    `Felix ${felix.seen.get(path) ?? "-"}, Kafka ${kafka.seen.get(path) ?? "-"}`
  );
}

/** Runs a sequence until its end, or until the servers' states may differ; returns its steps. */
async function runSequence(seed: number, servers: readonly Server[]): Promise<number> {
  const random = new Random(seed);
  const startMs = Date.now();
  await using felix = new Session(servers[0]!, `sequence-${seed}`, startMs);
  await using kafka = new Session(servers[1]!, `sequence-${seed}`, startMs);
  const run = async ([name, step]: readonly [string, Step]): Promise<boolean> => {
    const stepSeed = random.below(2 ** 31);
    await Promise.all([felix.run(step, stepSeed), kafka.run(step, stepSeed)]);
    if (seeds === 1) print(`${name} (${felix.choices.join("; ")})`);
    let isAlike = true;
    for (const line of differingLines(name, felix, kafka)) {
      if (seeds === 1) print(`  ${line}`);
      const kind = line.replace(/(; )?\w+ v\d+/g, "").replace("(; ", "(");
      const known = DIFFERENCES.find(({ lines }) => lines?.some((each) => each.test(kind)));
      if (known === undefined) unlisted.set(kind, [...unlisted.get(kind) ?? [], seed]);
      else listed.set(known, (listed.get(known) ?? 0) + 1);
      isAlike &&= !ONE_SIDED_WRITE.some((each) => each.test(line));
    }
    return isAlike;
  };
  const drawn = Array.from({ length: STEPS_PER_SEQUENCE }, () => random.pick(STEPS));
  let count = 0;
  for (const step of [["create", createTopic], ...drawn, ["consume", consume]] as const) {
    count++;
    if (!await run(step)) break;
  }
  await run(["delete", deleteTopic]);
  return count;
}

{
  await using resources = new AsyncDisposableStack();
  const servers = [await startFelix(resources), await startKafka(resources)];
  print(`seeds ${firstSeed} to ${firstSeed + seeds - 1}`);
  let [started, steps] = [0, 0];
  await Promise.all(Array.from({ length: CONCURRENT_SEQUENCES }, async () => {
    while (started < seeds) {
      const count = await runSequence(firstSeed + started++, servers);
      steps += count;
    }
  }));
  for (const [{ text }, count] of listed) print(`listed, ${count} times: ${text.slice(0, 70)}`);
  for (const [line, [seed, ...more]] of [...unlisted].sort()) {
    print(`${line} [--seed ${seed} --seeds 1, and ${more.length} more]`);
  }
  const failed = new Set([...unlisted.values()].flat()).size;
  print(`${seeds} sequences, ${steps} steps: ${failed} with an unlisted difference`);
  Deno.exitCode = failed > 0 ? 1 : 0;
}
