// `deno task bench peers`: request throughput between two broker processes on loopback. The
// receiver reads every record and stores none.
// deno-lint-ignore-file no-console -- a command that prints its figures

import { Peers } from "@felix/broker/peers";
import type { LogAnswer, LogRequest } from "@felix/broker/replication";
import { RecordRun } from "@felix/storage";
import { createCertificateAuthority, issueCertificate, nativeTransport } from "@felix/transport";
import { Child } from "../child.ts";

const MEBIBYTE = 1024 * 1024;
const SECONDS = 5;
const SHARD = { tenant: "t", namespace: "n", name: "orders", shard: 0, incarnation: 1 };

/** A benchmark broker's identity, and the addresses of its peers. */
interface Role {
  readonly node: string;
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
  readonly addresses: Record<string, string>;
}

function open({ addresses, ...identity }: Role): Promise<Peers> {
  return Peers.open({
    ...identity,
    hostname: "127.0.0.1",
    port: 0,
    addressOf: (node) => addresses[node] ?? null,
    isCutOff: () => false,
    transport: nativeTransport,
    nowMs: () => performance.now(),
    later(delayMs, run) {
      const timer = setTimeout(run, delayMs);
      return () => clearTimeout(timer);
    },
    random: Math.random,
    answer: (_from, _shard, _log, request) => Promise.resolve(answerTo(request)),
    answerForward: () => Promise.reject(new TypeError("no client is served here")),
  });
}

function answerTo(request: LogRequest): LogAnswer {
  if (request.kind !== "records") return { kind: "fenced", end: 0, commit: 0, lastGeneration: 0 };
  const { first, records } = request.batch;
  return { kind: "stored", durable: first + records.length };
}

/** Responses per second, with `inFlight` concurrent requests. */
async function rate(peers: Peers, request: LogRequest, inFlight: number): Promise<number> {
  const leadership = { node: "broker-a", generation: 1 };
  const start = performance.now();
  let answers = 0;
  await Promise.all(Array.from({ length: inFlight }, async () => {
    while (performance.now() - start < SECONDS * 1000) {
      const answer = await peers.ask("broker-b", SHARD, "stream", leadership, request);
      if (answer === null) throw new Error("a request had no answer");
      answers++;
    }
  }));
  return answers / (performance.now() - start) * 1000;
}

function batchOf(payloadBytes: number): LogRequest {
  const list = Array.from({ length: MEBIBYTE / payloadBytes }, (_, at) => ({
    payload: new Uint8Array(payloadBytes).fill(at),
    timestampMicros: 1_700_000_000_000_000 + at,
  }));
  const epochs = [{ generation: 1, start: 0 }];
  return { kind: "records", batch: { first: 0, records: RecordRun.of(list), commit: 0, epochs } };
}

async function ask(): Promise<void> {
  const authority = await createCertificateAuthority("Benchmark CA");
  const role = async (node: string, addresses: Record<string, string>): Promise<Role> => ({
    node,
    ca: authority.cert,
    ...await issueCertificate(authority, { names: [node] }),
    addresses,
  });
  const addresses: Record<string, string> = {};
  const peers = await open(await role("broker-a", addresses));
  const other = await role("broker-b", { "broker-a": peers.address });
  await using child = Child.module("peers/main.ts", [JSON.stringify(other)]);
  addresses["broker-b"] = (await child.answer<{ address: string }>()).address;
  await rate(peers, batchOf(256), 1);

  for (const inFlight of [1, 32]) {
    const requests = await rate(peers, { kind: "fence" }, inFlight);
    console.log(`${inFlight} in flight: ${Math.round(requests)} requests/s`);
  }
  for (const payloadBytes of [256, 4096, MEBIBYTE]) {
    for (const inFlight of [1, 4]) {
      const batches = await rate(peers, batchOf(payloadBytes), inFlight);
      const megabytes = Math.round(batches * MEBIBYTE / 1e6);
      console.log(`${inFlight} batches of 1 MiB, records of ${payloadBytes} B: ${megabytes} MB/s`);
    }
  }
  await peers.close();
}

const [role] = Deno.args;
if (role === undefined) await ask();
else {
  const peers = await open(JSON.parse(role) as Role);
  console.log(JSON.stringify({ address: peers.address }));
  for await (const _ of Deno.stdin.readable);
  await peers.close();
}
