// Kills leaders and followers of a replicated stream at random, under load. Each broker restarts
// and catches up before the next kill, so a majority is always available.

import { Random } from "../../simulation/random.ts";
import type { Recorder } from "../../history/recorder.ts";
import { describeViolations } from "../../history/report.ts";
import type { Violation } from "../../history/violation.ts";
import { poll, sleep } from "../../support/poll.ts";
import { Load } from "./load.ts";
import { PublishedClient } from "./published_client.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";

const STREAM = "killed";
const SHARDS = 3;
const PUBLISHED = "published client";

export interface KillOptions {
  readonly kills: number;
  /** Reproduces the random choices, but not their timing. */
  readonly seed: number;
  /** A Python interpreter that has the published client; `null` runs without that client. */
  readonly python: string | null;
  readonly onKill?: (line: string) => void;
}

export interface KillReport {
  readonly kills: number;
  readonly acknowledged: number;
  /** Acknowledged records that the published Python client sent. */
  readonly toPublished: number;
  /** Longest time in which a shard acknowledged nothing, in milliseconds. */
  readonly longestPauseMs: number;
  /** The longest pause of the published Python client, which has its own failure detection. */
  readonly publishedPauseMs: number;
  /** Sorted times from a kill to the next ack, for each shard that the killed broker led. */
  readonly failoversMs: readonly number[];
  readonly violations: readonly Violation[];
  readonly recorder: Recorder;
}

export async function killAtRandom(options: KillOptions): Promise<KillReport> {
  const { kills, seed, python, onKill } = options;
  const random = new Random(seed);
  await using cluster = await ReplicatedCluster.start({ hasShortTimeouts: true });
  await cluster.createStream(STREAM, SHARDS);
  await using published = python === null ? null : new PublishedClient(python, cluster, STREAM);
  await using load = await Load.start(cluster, STREAM);
  if (published !== null) load.add(PUBLISHED, 1, published.publish, published.classify);
  const failoversMs: number[] = [];
  for (let kill = 1; kill <= kills; kill++) {
    await sleep(random.between(0, 500));
    const shard = random.below(SHARDS);
    const leader = await cluster.leaderOf(STREAM, shard);
    const followers = await cluster.followersOf(STREAM, shard);
    const victim = random.chance(0.6) ? leader : random.pick(followers);
    const led = (await cluster.assignments(STREAM)).filter((each) => each.leader === victim.id);
    await victim.kill();
    const sinceMs = performance.now();
    const pauses: number[] = [];
    for (const { shard } of led) {
      const served = () => load.firstAckSince(sinceMs, shard);
      const ackMs = await poll(served, { deadlineMs: 60_000, what: `shard ${shard} after a kill` });
      pauses.push(Math.round(ackMs - sinceMs));
    }
    failoversMs.push(...pauses);
    await cluster.heal();
    await cluster.settled();
    onKill?.(
      `kill ${kill}: ${victim.id}, leader of ${led.length}; acknowledged after ms: ${pauses}`,
    );
  }
  await load.flows();
  const violations = await load.finish();
  return {
    kills,
    acknowledged: load.acks.length,
    toPublished: load.acks.filter(({ client }) => client === PUBLISHED).length,
    longestPauseMs: load.longestPauseMs(({ client }) => client !== PUBLISHED),
    publishedPauseMs: load.longestPauseMs(({ client }) => client === PUBLISHED),
    failoversMs: failoversMs.sort((a, b) => a - b),
    violations,
    recorder: load.recorder,
  };
}

export function describeKills({ seed }: KillOptions, report: KillReport): string {
  const { kills, acknowledged, toPublished, failoversMs, violations } = report;
  const rounded = (ms: number | undefined) => ms === undefined ? "none" : `${Math.round(ms)} ms`;
  const middle = failoversMs[Math.floor(failoversMs.length / 2)];
  return [
    `seed ${seed}: ${kills} kills`,
    `records acknowledged: ${acknowledged}, ${toPublished} of them to the ${PUBLISHED}`,
    `longest pause of a shard: ${rounded(report.longestPauseMs)}`,
    `longest pause of the ${PUBLISHED}: ${rounded(report.publishedPauseMs)}`,
    `fail-over: p50 ${rounded(middle)}, worst ${rounded(failoversMs.at(-1))}`,
    describeViolations(violations),
  ].join("\n");
}
