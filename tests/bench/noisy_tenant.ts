// What a tenant that publishes at ten times its quota costs another tenant: the neighbour's rate
// alone and beside it. Judges nothing. Run with `deno run -A tests/bench/noisy_tenant.ts [seconds a
// phase, default 10] [quota in records/s, default 1000] [records a publish, default 10]`.

import type { FelixClient } from "@felix/client";
import { OverloadedError } from "@felix/client/errors";
import type { Target } from "./cell.ts";
import { sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { connectFelix } from "./load/felix_load.ts";

const NOISY = "noisy";
const EXCESS = 10;
const ROUNDS = 3;
/** The neighbour's batches that are unanswered at once. */
const IN_FLIGHT = 8;

/** What the noisy tenant does in one phase. */
interface Noise {
  readonly target: Target;
  readonly perSecond: number;
  readonly batch: number;
  readonly seconds: number;
}

const payloads = (length: number) => Array.from({ length }, () => new Uint8Array(256));
const print = (line: string) => Deno.stdout.write(new TextEncoder().encode(`${line}\n`));

/** Starts publishes at a fixed rate, with the client's default retries. */
async function makeNoise({ target, perSecond, batch, seconds }: Noise): Promise<void> {
  await using client = await connectFelix(target);
  const [stream, records] = [client.stream("events"), payloads(batch)];
  const calls: Promise<unknown>[] = [];
  await print("ready");
  const startedMs = performance.now();
  for (let elapsedMs = 0; elapsedMs < seconds * 1000; elapsedMs = performance.now() - startedMs) {
    while (calls.length * batch < perSecond * elapsedMs / 1000) {
      calls.push(stream.publishBatch(records).catch(unlessRefused));
    }
    await sleep(5);
  }
  await Promise.all(calls);
}

function unlessRefused(error: unknown): void {
  if (!(error instanceof OverloadedError)) throw error;
}

/** Records per second that `client` gets acknowledged. */
async function rateOf(client: FelixClient, seconds: number): Promise<number> {
  const [stream, records] = [client.stream("events"), payloads(64)];
  const untilMs = performance.now() + seconds * 1000;
  let published = 0;
  await Promise.all(Array.from({ length: IN_FLIGHT }, async () => {
    for (; performance.now() < untilMs; published += records.length) {
      await stream.publishBatch(records);
    }
  }));
  return Math.round(published / seconds);
}

/**
 * The noisy client runs in a process of its own at the lowest priority. It stands for another
 * machine, and would otherwise take its CPU time from the broker and the neighbour.
 */
async function rateBeside(noise: Noise, client: FelixClient): Promise<number> {
  const args = [
    "-n",
    "19",
    Deno.execPath(),
    "run",
    "-A",
    import.meta.url,
    "--noise",
    JSON.stringify(noise),
  ];
  await using child = new Deno.Command("nice", { args, stdout: "piped" }).spawn();
  for await (const _ready of child.stdout) break;
  const rate = await rateOf(client, noise.seconds);
  if (!(await child.status).success) throw new Error("the noisy publisher failed");
  return rate;
}

async function main(seconds = 10, quota = 1000, batch = 10): Promise<void> {
  const streams = [{ name: "events", shards: 1, durable: false }];
  await using broker = await DevBroker.start({
    catalog: { tenants: [{ id: NOISY, namespaces: [{ name: "default", streams }] }] },
    env: { FELIX_TENANT_PUBLISH_QUOTAS: `${NOISY}:0:${quota}` },
  });
  const target = { hostname: "127.0.0.1", port: broker.port, caFile: broker.caFile };
  const token = await broker.mintFullToken("p:noisy", NOISY);
  const perSecond = EXCESS * quota;
  const noise = { target: { ...target, tenant: NOISY, token }, perSecond, batch, seconds };
  await using neighbour = await connectFelix({ ...target, token: broker.token });
  await rateOf(neighbour, Math.min(3, seconds));
  const ratios: number[] = [];
  // Each phase with noise lies between two without, which cancels drift.
  for (let before = await rateOf(neighbour, seconds); ratios.length < ROUNDS;) {
    const beside = await rateBeside(noise, neighbour);
    const after = await rateOf(neighbour, seconds);
    ratios.push(2 * beside / (before + after));
    await print(`neighbour alone ${before}, beside ${beside}, alone again ${after} records/s`);
    before = after;
  }
  const written = await broker.metric("felix_tenant_published_messages_total", NOISY);
  const refused = await broker.metric("felix_quota_refusals_total");
  await print(
    `noisy tenant offered ${perSecond * seconds * ROUNDS} records and wrote ${written}; ` +
      `${refused} refusals`,
  );
  const sorted = ratios.toSorted((one, other) => one - other).map((ratio) => ratio.toFixed(3));
  await print(`ratio ${sorted[ROUNDS >> 1]} (median of ${sorted.join(", ")})`);
}

if (import.meta.main) {
  if (Deno.args[0] === "--noise") await makeNoise(JSON.parse(Deno.args[1]!));
  else await main(...Deno.args.map(Number));
}
