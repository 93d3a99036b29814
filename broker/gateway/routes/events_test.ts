// The end of a stream of server-sent events whose shard is lost (spec/http.md §5.1).

import { connect } from "@felix/client";
import { assertMatch } from "@std/assert";
import { MemoryBroker } from "../../../tests/scripted/memory_broker.ts";
import { ScriptedBroker } from "../../../tests/scripted/scripted_broker.ts";
import { test } from "../../../tests/scripted/virtual_time.ts";
import { EVENTS_ROUTE } from "./events.ts";

test("a lost shard ends the events with their position and a problem", async () => {
  const memory = new MemoryBroker({ wide: 2 });
  for (const shard of [0, 1]) memory.fill("wide", ["x"], shard);
  let isRefused = false;
  await using broker = await ScriptedBroker.start({
    message(stream, message) {
      if (message.type !== "subscribe" || !isRefused) return false;
      stream.refuse("forbidden", "fatal");
      stream.finish();
      return true;
    },
  }, { memory });
  const { address, socket: { transport, ca } } = broker;
  const tls = { caCerts: ca === "" ? [] : [ca] };
  const login = { tenant: "t1", token: "a-token", serverName: "localhost" };
  await using felix = await connect({ addresses: address, transport, tls, ...login });
  const { body } = await EVENTS_ROUTE.handle({
    felix,
    params: { stream: "wide" },
    query: { from: "earliest", encoding: "text", position: false },
    header: () => undefined,
    signal: () => new AbortController().signal,
  } as never);
  const parts: string[] = [];
  for await (const part of body as AsyncIterable<string>) {
    if (parts.push(part) !== 3) continue;
    isRefused = true;
    broker.drop();
  }
  assertMatch(parts.at(-1)!, /^id: 1\.1\nretry: 1000\nevent: problem\ndata: .*"forbidden"/);
});
