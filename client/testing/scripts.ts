// Scripts that tests of several topics give to a scripted broker. A request that a script does not
// answer is served from memory.

import type { ErrorCode, Message, PublishFrame, RetryClass } from "@felix/wire";
import type { BrokerStream } from "../../tests/scripted/broker_stream.ts";
import type { Script } from "../../tests/scripted/scripted_broker.ts";

/** Runs `answer` for the first `times` messages of these types; `seen` counts all of them. */
export function on<Type extends Message["type"]>(
  types: Type | readonly Type[],
  answer: (stream: BrokerStream, message: Extract<Message, { type: Type }>) => unknown,
  times = Infinity,
): Required<Pick<Script, "message">> & { seen: number } {
  const names: readonly string[] = typeof types === "string" ? [types] : types;
  const script = {
    seen: 0,
    async message(stream: BrokerStream, message: Message): Promise<boolean> {
      if (!names.includes(message.type) || ++script.seen > times) return false;
      await answer(stream, message as Extract<Message, { type: Type }>);
      return true;
    },
  };
  return script;
}

/** Runs `answer` for the first `times` publishes; `seen` counts all of them. */
export function onPublish(
  answer: (stream: BrokerStream, frame: PublishFrame) => void,
  times = Infinity,
): Script & { seen: number } {
  return {
    seen: 0,
    publish(stream, frame) {
      if (++this.seen > times) return false;
      answer(stream, frame);
      return true;
    },
  };
}

/** Refuses the first `times` publishes. */
export function refusingPublishes(
  code: ErrorCode | undefined,
  retry?: RetryClass,
  times = Infinity,
): Script & { seen: number } {
  return onPublish((stream, { requestId }) => stream.refusePublish(requestId, code, retry), times);
}

/** Refuses the first `times` subscriptions because their shard is unavailable. */
export function refusingSubscribes(times = Infinity): Script & { seen: number } {
  return on("subscribe", (stream) => {
    stream.refuse("shard_unavailable", "retry");
    stream.finish();
  }, times);
}

/** Reports that the broker at `address()` owns shard 0 of every stream and cache. */
export function reportingOwner(address: () => string): Script {
  return on("shard_owners", (stream, { request_id }) => {
    const owners = [{ shard: 0, node_id: "n2", addr: address(), generation: 7n }];
    stream.send({ type: "shard_owners_view", owners, request_id });
  });
}
