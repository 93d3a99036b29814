// K1: corrupted frames and batches either decode or throw a KafkaError, never another error.
// TEST_SEED repeats a run; the seed is in each test's name.

import fc from "fast-check";
import { TEST_SEED } from "../../../tests/support/seed.ts";
import { APIS } from "./messages/apis.ts";
import { anyBody } from "./testing/bodies_fixture.ts";
import { decodeBatches, decodeRequest, encodeRequest, KafkaError } from "./mod.ts";
import { AT } from "./records/batch.ts";
import { decompress } from "./records/compression.ts";
import { crc32c } from "./records/crc32c.ts";
import { BATCHES, COMPRESSED } from "./testing/samples_fixture.ts";

/** Runs `decode` on copies of the samples with overwritten bytes, some of them truncated. */
async function fuzz(
  samples: Uint8Array[],
  decode: (bytes: Uint8Array, index: number) => unknown,
): Promise<void> {
  const byte = fc.oneof(fc.nat(255), fc.constantFrom(0, 1, 0x7f, 0x80, 0xff));
  const edits = fc.array(fc.tuple(fc.nat(), byte, fc.constantFrom(1, 1, 1, 4, 11)), {
    maxLength: 3,
  });
  const property = fc.property(fc.nat(samples.length - 1), edits, fc.nat(), (index, edits, cut) => {
    const bytes = samples[index]!.slice();
    for (const [at, byte, run] of edits) {
      bytes.fill(byte, at % bytes.length, at % bytes.length + run);
    }
    try {
      decode(cut % 5 === 0 ? bytes.subarray(0, cut % bytes.length) : bytes, index);
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
    }
  });
  await fc.assert(property, { numRuns: 4000 });
}

Deno.test(`K1: corrupt requests decode or fail cleanly, TEST_SEED=${TEST_SEED}`, async () => {
  const frames: Uint8Array[] = [];
  for (const { name, request, minVersion, maxVersion } of APIS) {
    for (const version of [minVersion, maxVersion]) {
      for (const body of await fc.sample(anyBody(request, version), { numRuns: 3 })) {
        frames.push(encodeRequest(name, version, 1, "app", body).subarray(4));
      }
    }
  }
  await fuzz(frames, decodeRequest);
});

Deno.test(`K1: corrupt batches decode or fail cleanly, TEST_SEED=${TEST_SEED}`, async () => {
  await fuzz(BATCHES, (bytes) => {
    if (bytes.length >= AT.records) {
      const view = new DataView(bytes.buffer);
      view.setUint32(AT.crc, crc32c(view, AT.attributes, bytes.length));
    }
    decodeBatches(bytes, { remainingBytes: 100_000 });
  });
});

Deno.test(`K1: bad compressed data decodes or fails cleanly, TEST_SEED=${TEST_SEED}`, async () => {
  await fuzz(
    COMPRESSED.map(({ bytes }) => bytes),
    (bytes, index) => decompress(COMPRESSED[index]!.codec, bytes, { remainingBytes: 100_000 }),
  );
});
