// The rows that last, all at once on the simulated cluster, undisturbed or under maintenance that
// does not pause.

import { sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../../cluster/cluster.ts";
import { answerOf } from "../answer.ts";
import { Credential, drain, move, restart } from "../operations.ts";
import { CACHE_ROWS } from "./caches.ts";
import { JOB_ROWS } from "./jobs.ts";
import { END_MS, LASTS_MS, type Row, sceneOf } from "./row.ts";
import { STREAM_ROWS } from "./streams.ts";

export const DURATION_ROWS: readonly Row[] = [...CACHE_ROWS, ...STREAM_ROWS, ...JOB_ROWS];

/** The rows store what they watch before the maintenance begins. */
const FIRST_MS = 3000;
/** The least time between the starts of two rounds, each of which replaces every leader. */
const ROUND_MS = 15_000;

/** Returns the answer of each row whose name contains `only`. */
export async function runDurations(
  cluster: SimulatedCluster,
  only: string,
  isMaintained: boolean,
): Promise<Record<string, string>> {
  const rows = DURATION_ROWS.filter(({ name }) => name.includes(only));
  const names = rows.map((_, index) => `r${index}`);
  for (const [index, { kind, fields }] of rows.entries()) {
    if (kind === "cache") await cluster.createCache(names[index]!, fields);
    else await cluster.createStream(names[index]!, fields);
  }
  const credential = await Credential.create(cluster);
  await sleep(5000);
  await cluster.settled();
  const clients = await Promise.all(
    rows.map(() => Promise.all([credential.connect(), credential.connect()])),
  );
  if (isMaintained) {
    void maintain(cluster, names);
    void sleep(cluster.scheduler.random.between(FIRST_MS, LASTS_MS / 2))
      .then(() => credential.rotate());
  }
  return Object.fromEntries(
    await Promise.all(rows.map(async (row, index) => {
      const scene = sceneOf(...clients[index]!, names[index]!);
      return [row.name, await answerOf(() => row.run(scene), END_MS + ROUND_MS)];
    })),
  );
}

/** Replaces every leader again and again, in each of the ways that the cluster has. */
async function maintain(cluster: SimulatedCluster, names: readonly string[]): Promise<never> {
  const { brokers, scheduler: { random } } = cluster;
  const inTurn = (operation: typeof restart) => async () => {
    for (const broker of brokers) await operation(cluster, broker);
  };
  const rounds = [inTurn(restart)];
  if (brokers.length > 1) rounds.push(() => move(cluster, names), inTurn(drain));
  await sleep(random.between(FIRST_MS, 2 * FIRST_MS));
  for (let round = random.below(rounds.length);; round++) {
    const startMs = performance.now();
    await Promise.all([rounds[round % rounds.length]!(), sleep(ROUND_MS)]);
    const tookMs = Math.round(performance.now() - startMs);
    if (tookMs > LASTS_MS - 2 * FIRST_MS) throw new Error(`one round took ${tookMs} ms`);
  }
}
