// Ids for idempotent producers (spec/semantics.md §5.1). They are random and need no state, so they
// are valid on every shard and broker. They are below 2^53, so every language represents them
// exactly.

import type { Message, ProducerInitMessage } from "@felix/wire";

const MASK = 0x1F_FFFF_FFFF_FFFFn;

/** A random id in [1, 2^53 - 1]. */
function newProducerId(): bigint {
  const words = new BigUint64Array(1);
  for (;;) {
    const id = crypto.getRandomValues(words)[0]! & MASK;
    if (id !== 0n) return id;
  }
}

export function answerProducerInit({ request_id }: ProducerInitMessage): Message {
  return { type: "producer_init_ok", request_id, producer_id: newProducerId() };
}
