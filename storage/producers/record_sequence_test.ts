// Tests idempotent producers whose sequences count records instead of batches, as in Kafka.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { decodeProducerSnapshot, encodeProducerSnapshot } from "../format/producer_snapshot.ts";
import { RecordKind } from "../format/record.ts";
import { ProducerTable } from "./producer_table.ts";
import { packSequence } from "./record_sequence.ts";

const payload = new Uint8Array(1);

class Shard {
  table = new ProducerTable();
  tail = 0;

  /** Submits a Kafka producer's batch; if it is accepted, appends only its first `held` records. */
  offer(epoch: number, first: number, length: number, { held = length, mayResume = true } = {}) {
    const tag = { producerId: 7n, sequence: packSequence({ epoch, first }), length };
    const admission = this.table.admitRecords(tag, this.tail, mayResume);
    for (let at = 0; admission.kind === "append" && at < held; at++) {
      const record = at === 0 ? { payload, tag } : { payload, kind: RecordKind.batchContinuation };
      this.table.observe(this.tail++, record);
    }
    return admission;
  }

  restart(): void {
    const stored = encodeProducerSnapshot(this.table.snapshot(this.tail));
    this.table = ProducerTable.restore(decodeProducerSnapshot(stored)!);
  }
}

Deno.test("a retry gets the first offset, even after sequence wraparound or restart", async () => {
  const lengths = fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 20 });
  await fc.assert(fc.property(lengths, fc.nat(60), fc.nat(20), (lengths, beforeWrap, restartAt) => {
    const shard = new Shard();
    shard.table.forgetBelow(shard.tail = 1);
    const sent = [];
    let first = 2 ** 31 - 1 - beforeWrap;
    for (const [at, length] of lengths.entries()) {
      sent.push({ first, length, offset: shard.tail });
      assertEquals(shard.offer(3, first, length).kind, "append");
      first = (first + length) % 2 ** 31;
      if (at === restartAt) shard.restart();
    }
    for (const { first, length, offset } of sent) {
      assertEquals(shard.offer(3, first, length), { kind: "duplicate", first: offset, length });
    }
    assertEquals(shard.offer(3, (first + 1) % 2 ** 31, 1).kind, "sequence_gap");
  }));
});

Deno.test("a new producer epoch starts at sequence 0 and fences the old epoch", () => {
  const shard = new Shard();
  shard.offer(0, 0, 2);
  assertEquals(shard.offer(1, 2, 1).kind, "sequence_gap");
  assertEquals(shard.offer(1, 0, 2).kind, "append");
  assertEquals(shard.offer(0, 2, 1).kind, "sequence_expired");
  assertEquals(shard.offer(1, 0, 2), { kind: "duplicate", first: 2, length: 2 });
});

Deno.test("an unknown Kafka producer may start mid-sequence, unless the caller objects", () => {
  const shard = new Shard();
  assertEquals(shard.offer(0, 5, 1, { mayResume: false }).kind, "unknown_producer");
  assertEquals(shard.offer(0, 5, 1).kind, "append");
  // Sequences 0 to 4 were never written, so this batch must not be acknowledged as a duplicate.
  assertEquals(shard.offer(0, 0, 5).kind, "sequence_gap");
});

Deno.test("retrying a partly stored batch resumes it; a retry of another length is refused", () => {
  const shard = new Shard();
  shard.offer(0, 0, 2);
  shard.offer(0, 2, 5, { held: 3 });
  assertEquals(shard.offer(0, 2, 5), { kind: "resume", first: 2, held: 3 });
  assertEquals(shard.offer(0, 0, 1).kind, "sequence_gap");
});
