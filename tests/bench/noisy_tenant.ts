// Measures how much a tenant that publishes at ten times its quota slows another tenant: `deno task
// bench noisy-tenant [SECONDS=20] [QUOTA_RECORDS_PER_SECOND=1000] [BATCH=10]`. The noisy client's
// own CPU use must not count against the broker, so it runs throughout, while the neighbour
// alternates between the broker that gets the noise and a quiet broker.

import type { FelixClient } from "@felix/client";
import { OverloadedError } from "@felix/client/errors";
import type { Target } from "./cell.ts";
import { sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { connectFelix } from "./load/felix_load.ts";

const NOISY = "noisy";
const EXCESS = 10;
const TURN_SECONDS = 0.2;
/** Number of batches that the well-behaved tenant keeps in flight. */
const IN_FLIGHT = 8;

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
  const startedMs = performance.now();
  const untilMs = startedMs + seconds * 1000;
  let published = 0;
  await Promise.all(Array.from({ length: IN_FLIGHT }, async () => {
    for (; performance.now() < untilMs; published += records.length) {
      await stream.publishBatch(records);
    }
  }));
  return published * 1000 / (performance.now() - startedMs);
}

/** Measures the publish rate of each client in turn, while another process generates `noise`. */
async function ratesBeside(noise: Noise, clients: readonly FelixClient[]): Promise<number[]> {
  const args = ["run", "-A", import.meta.url, "--noise", JSON.stringify(noise)];
  const command = new Deno.Command("nice", {
    args: ["-n", "19", Deno.execPath(), ...args],
    stdout: "piped",
  });
  await using child = command.spawn();
  for await (const _ready of child.stdout) break;
  const turns = Math.ceil(noise.seconds / TURN_SECONDS / clients.length);
  const rates = clients.map(() => 0);
  for (let turn = 0; turn < turns; turn++) {
    for (const [at, client] of clients.entries()) rates[at]! += await rateOf(client, TURN_SECONDS);
  }
  if (!(await child.status).success) throw new Error("the noisy publisher failed");
  return rates.map((sum) => Math.round(sum / turns));
}

async function main(seconds = 20, quota = 1000, batch = 10): Promise<void> {
  const streams = [{ name: "events", shards: 1, durable: false }];
  const options = {
    catalog: { tenants: [{ id: NOISY, namespaces: [{ name: "default", streams }] }] },
    env: { FELIX_TENANT_PUBLISH_QUOTAS: `${NOISY}:0:${quota}` },
  };
  await using resources = new AsyncDisposableStack();
  const start = async () => {
    const broker = resources.use(await DevBroker.start(options));
    const target = { hostname: "127.0.0.1", port: broker.port, caFile: broker.caFile };
    const neighbour = resources.use(await connectFelix({ ...target, token: broker.token }));
    await rateOf(neighbour, Math.min(3, seconds));
    return { broker, target, neighbour };
  };
  const [one, other] = [await start(), await start()];
  const perSecond = EXCESS * quota;
  let product = 1;
  // Each broker gets the noisy tenant once, which cancels any speed difference between them.
  for (const [{ broker, target, neighbour }, quiet] of [[one, other], [other, one]] as const) {
    const token = await broker.mintFullToken("p:noisy", NOISY);
    const noise = { target: { ...target, tenant: NOISY, token }, perSecond, batch, seconds };
    const [beside, apart] = await ratesBeside(noise, [neighbour, quiet.neighbour]);
    product *= beside! / apart!;
    const written = await broker.metric("felix_tenant_published_messages_total", NOISY);
    const refused = await broker.metric("felix_quota_refusals_total");
    await print(
      `neighbour on the same broker ${beside}, on another ${apart} records/s; the noisy tenant ` +
        `offered ${perSecond * seconds} records and wrote ${written}, with ${refused} refusals`,
    );
  }
  await print(`ratio ${Math.sqrt(product).toFixed(3)}`);
}

if (import.meta.main) {
  if (Deno.args[0] === "--noise") await makeNoise(JSON.parse(Deno.args[1]!));
  else await main(...Deno.args.map(Number));
}
