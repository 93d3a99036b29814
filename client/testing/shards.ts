// Helpers for tests of subscriptions to several shards.

import type { SubscribeMessage } from "@felix/wire";
import type { EventSender } from "../../tests/scripted/broker_stream.ts";
import { MemoryBroker } from "../../tests/scripted/memory_broker.ts";
import type { Script } from "../../tests/scripted/scripted_broker.ts";
import { on } from "./scripts.ts";

/** Creates a stream `wide`, whose payloads are their shard and offset: `1/0`, `1/1`. */
export function wide(shards: number, records: number): MemoryBroker {
  const memory = new MemoryBroker({ wide: shards });
  for (let shard = 0; shard < shards; shard++) {
    memory.fill("wide", Array.from({ length: records }, (_, n) => `${shard}/${n}`), shard);
  }
  return memory;
}

/** Accepts every `subscribe`, and lets `serve` write the events. */
export function accepting(
  serve: (events: EventSender, message: SubscribeMessage, id: bigint) => void | Promise<void>,
): Script {
  let last = 0n;
  return on("subscribe", async (stream, message) => {
    const id = ++last;
    const events = await stream.connection.events(id);
    stream.send({ type: "subscribed", subscription_id: id });
    await serve(events, message, id);
  });
}
