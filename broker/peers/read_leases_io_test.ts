// Tests that read lease messages are sent only to brokers that announce support for them; other
// brokers receive a plain fence request.

import { assertEquals } from "@std/assert";
import { nativeTransport } from "@felix/transport";
import { issueCertificate } from "@felix/transport/certificates";
import { FrameStream } from "./frame_stream.ts";
import { decodeFrame, Kind } from "./protocol/mod.ts";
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

clusterTest("read lease fields are omitted for a peer that lacks them", async (cluster) => {
  const a = await cluster.start("broker-a");
  const { cert, key } = await issueCertificate(authority, { names: ["older"] });
  const address = { hostname: "127.0.0.1", port: 0 };
  const listener = await nativeTransport.listen({ ...address, cert, key, alpn: ALPN });
  cluster.addresses.set("older", listener.address);
  const answers = Promise.all(
    (["request", "release"] as const).map((lease) =>
      a.peers.ask("older", SHARD, "cache", LEADER, { kind: "fence", lease })
    ),
  );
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
  const hello = { kind: Kind.helloCapableOk, node: "older", bits: 0x20ffn };
  stream.send((await next()).correlation, hello);

  const fences = [await next(), await next()];
  for (const { correlation } of fences) stream.send(correlation, { kind: Kind.fenceOk, ...END });
  const received = await answers;
  back.close();
  await back.closed;
  await listener.close();
  assertEquals(fences.map(({ message }) => message.kind), [Kind.fence, Kind.fence]);
  assertEquals(received, Array(2).fill({ kind: "fenced", ...END }));
});
