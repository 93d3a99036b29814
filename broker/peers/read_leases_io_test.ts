// Tests that the variants of a fence, for read leases and for a stream's base, are sent only to
// brokers that announce support for them; other brokers receive a plain fence request.

import { assertEquals } from "@std/assert";
import { nativeTransport } from "@felix/transport";
import { issueCertificate } from "@felix/transport/certificates";
import { FrameStream } from "./frame_stream.ts";
import { decodeFrame, Kind } from "./protocol/mod.ts";
import { answerMessage, readRequest } from "./replication_messages.ts";
import { ALPN } from "./setup.ts";
import { authority, clusterTest, SHARD } from "./testing/peers_fixture.ts";
import { nextFrame } from "./testing/raw_broker_fixture.ts";

const LEADER = { node: "broker-a", generation: 7 };
const END = { end: 3, commit: 2, lastGeneration: 1 };

clusterTest("lease requests, grants and releases arrive intact", async (cluster) => {
  const [a, b] = [await cluster.start("broker-a"), await cluster.start("broker-b")];
  for (const lease of ["request", "release"] as const) {
    const request = { kind: "fence", lease } as const;
    const answer = { kind: "fenced", ...END, ...lease === "request" && { isLeaseGranted: true } };
    b.answer = () => Promise.resolve({ ...answer, kind: "fenced" });
    assertEquals<unknown>(await a.peers.ask("broker-b", SHARD, "cache", LEADER, request), answer);
    assertEquals(b.asked.pop(), [LEADER, SHARD, "cache", request]);
  }
});

clusterTest("a vote says where a stream begins", async (cluster) => {
  const [a, b] = [await cluster.start("broker-a"), await cluster.start("broker-b")];
  const answer = { kind: "fenced", ...END, head: { base: 1, leaderBase: 2 } } as const;
  b.answer = () => Promise.resolve(answer);
  assertEquals(await a.peers.ask("broker-b", SHARD, "stream", LEADER, { kind: "fence" }), answer);
});

Deno.test("a leader that sends a plain fence gets a plain vote", () => {
  const message = { kind: Kind.fence, shard: { ...SHARD, generation: 7 }, log: "stream" } as const;
  const request = readRequest({ correlation: 1, incarnation: null, message })!;
  const answer = { kind: "fenced", ...END, head: { base: 1, leaderBase: 2 } } as const;
  assertEquals(answerMessage(request, answer), { kind: Kind.fenceOk, ...END });
});

clusterTest("a peer of 0.11.0 is sent a plain fence for a stream", async (cluster) => {
  const a = await cluster.start("broker-a");
  const { cert, key } = await issueCertificate(authority, { names: ["older"] });
  const address = { hostname: "127.0.0.1", port: 0 };
  const listener = await nativeTransport.listen({ ...address, cert, key, alpn: ALPN });
  cluster.addresses.set("older", listener.address);
  const answers = Promise.all([
    a.peers.ask("older", SHARD, "cache", LEADER, { kind: "fence", lease: "request" }),
    a.peers.ask("older", SHARD, "cache", LEADER, { kind: "fence", lease: "release" }),
    a.peers.ask("older", SHARD, "stream", LEADER, { kind: "fence" }),
  ]);
  const connection = await (await listener.accept())!.accept();
  const stream = new FrameStream(Promise.resolve((await connection.acceptBidirectional())!));
  const next = async () => decodeFrame((await nextFrame(stream))!);

  const { message: introduction } = await next();
  if (introduction.kind !== Kind.introduce) throw new TypeError("no introduction");
  const back = await nativeTransport.connect({
    hostname: address.hostname,
    port: Number(a.peers.address.split(":")[1]),
    serverName: "broker-a",
    caCerts: [authority.cert],
    alpn: ALPN,
  });
  const challenge = { ticket: introduction.ticket, challenge: new Uint8Array(32) };
  new FrameStream(back.openBidirectional()).send(1, { kind: Kind.challenge, ...challenge });
  stream.send((await next()).correlation, { kind: Kind.proven });
  const hello = { kind: Kind.helloCapableOk, node: "older", bits: 0x2_0000_20ffn };
  stream.send((await next()).correlation, hello);

  const fences = [await next(), await next(), await next()];
  for (const { correlation } of fences) stream.send(correlation, { kind: Kind.fenceOk, ...END });
  const received = await answers;
  back.close();
  await back.closed;
  await listener.close();
  assertEquals(fences.map(({ message }) => message.kind), [
    Kind.leaseRequest,
    Kind.leaseRelease,
    Kind.fence,
  ]);
  assertEquals(received, Array(3).fill({ kind: "fenced", ...END }));
});
