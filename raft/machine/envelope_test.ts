// Golden bytes of envelope version 1, and rejection of malformed envelopes. Changing any of these
// bytes makes the logs of running groups unreadable.

import { assert, assertEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import { RaftError } from "../raft_error.ts";
import { openEnvelope, sealEnvelope, stampEnvelope } from "./envelope.ts";
import type { Envelope } from "./envelope.ts";

const u64 = (value: number) => value.toString(16).padStart(16, "0");

const ENVELOPE: Envelope = {
  kind: "command",
  level: 2,
  client: { member: 3, start: 4, born: 5 },
  sequence: 6,
  done: 7,
  nowMs: 2 ** 53 - 1,
  command: Uint8Array.of(0xAB, 0xCD),
};
const GOLDEN = "01000002" + "00000003" + [4, 5, 6, 7, 2 ** 53 - 1].map(u64).join("") + "abcd";

Deno.test("a command envelope encodes to its reference bytes", () => {
  assertEquals(sealEnvelope(ENVELOPE).toHex(), GOLDEN);
  assertEquals(openEnvelope(Uint8Array.fromHex(GOLDEN)), ENVELOPE);
  const raise = { ...ENVELOPE, kind: "raise_level" as const, command: new Uint8Array(0) };
  assertEquals(sealEnvelope(raise).toHex(), "0101" + GOLDEN.slice(4, -4));
  assertEquals(openEnvelope(sealEnvelope(raise)), raise);
});

Deno.test("envelope: setting a command's timestamp changes none of its other fields", () => {
  const sealed = sealEnvelope(ENVELOPE);
  assertEquals(openEnvelope(stampEnvelope(sealed, 9)), { ...ENVELOPE, nowMs: 9 });
  assertEquals(sealed.toHex(), GOLDEN);
});

Deno.test("envelope: round-trips, also at an offset in a buffer", async () => {
  const number = fc.maxSafeNat();
  const plain = { noNullPrototype: true };
  const envelopes = fc.record({
    kind: fc.constant("command" as const),
    level: fc.nat(2 ** 16 - 1),
    client: fc.record({ member: fc.nat(2 ** 31 - 1), start: number, born: number }, plain),
    sequence: number,
    done: number,
    nowMs: number,
    command: fc.uint8Array({ maxLength: 20 }),
  }, plain);
  await fc.assert(fc.property(envelopes, (envelope) => {
    const sealed = sealEnvelope(envelope);
    const buffer = new Uint8Array(sealed.length + 10);
    buffer.set(sealed, 3);
    const opened = openEnvelope(buffer.subarray(3, 3 + sealed.length));
    assertEquals(opened, envelope);
    assert(opened.command.buffer === buffer.buffer);
  }));
});

Deno.test("envelope: malformed bytes are rejected", () => {
  const bad = {
    "nothing": "",
    "cut short": GOLDEN.slice(0, 94),
    "another version": "02" + GOLDEN.slice(2),
    "an unknown kind": "0102" + GOLDEN.slice(4),
  };
  for (const [name, hex] of Object.entries(bad)) {
    const error = assertThrows(() => openEnvelope(Uint8Array.fromHex(hex)), RaftError);
    assertEquals(error.code, "corrupt", name);
  }
});

Deno.test("envelope: unsafe integers are neither written nor read", () => {
  for (const value of [2 ** 53, -1, 0.5, NaN]) {
    for (const field of ["sequence", "done", "nowMs"]) {
      const seal = () => sealEnvelope({ ...ENVELOPE, [field]: value });
      assertEquals(assertThrows(seal, RaftError).code, "out_of_range");
    }
    const stamp = () => stampEnvelope(sealEnvelope(ENVELOPE), value);
    assertEquals(assertThrows(stamp, RaftError).code, "out_of_range");
  }
  for (const at of [8, 16, 24, 32, 40]) {
    const bytes = Uint8Array.fromHex(GOLDEN);
    new DataView(bytes.buffer).setBigUint64(at, 2n ** 53n);
    assertEquals(assertThrows(() => openEnvelope(bytes), RaftError).code, "corrupt");
  }
});
