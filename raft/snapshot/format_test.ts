// The snapshot file format, and rejection of all other input: a peer may send anything, and that
// must not crash the receiver.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { crc32 } from "@felix/storage";
import fc from "fast-check";
import { RaftError } from "../raft_error.ts";
import { decodeSnapshot, encodeSnapshot, snapshotBody } from "./format.ts";

const ascii = (text: string) => new TextEncoder().encode(text);

const POSITION = { index: 258, term: 3 };
const CONFIGURATION = {
  voters: [{ id: 1, address: "a:1" }, { id: 2, address: "b:1" }],
  learners: [{ id: 4, address: "c:1" }],
};
const HEADER = '{"index":258,"term":3,"config":{"voters":[{"id":1,"addr":"a:1"},' +
  '{"id":2,"addr":"b:1"}],"learners":[{"id":4,"addr":"c:1"}]}}';
const GOLDEN = "46584d53" + "01" + "0000007b" + ascii(HEADER).toHex() + ascii("state").toHex() +
  "4610a50b";

/** Builds a file with a valid checksum and arbitrary contents. */
function file(header: string, headerBytes = ascii(header).length, version = "01"): Uint8Array {
  const length = headerBytes.toString(16).padStart(8, "0");
  const bytes = Uint8Array.fromHex(`46584d53${version}${length}${ascii(header).toHex()}00000000`);
  const end = bytes.length - 4;
  new DataView(bytes.buffer).setUint32(end, crc32(bytes, 0, end));
  return bytes;
}

function assertRefused(bytes: Uint8Array, name: string): void {
  const error = assertThrows(() => decodeSnapshot(bytes), RaftError);
  assertEquals(error.code, "corrupt", name);
}

Deno.test("a snapshot file encodes to its reference bytes", () => {
  const snapshot = encodeSnapshot(POSITION, CONFIGURATION, ascii("state"));
  assertEquals(snapshot.bytes.toHex(), GOLDEN);
  assertEquals(decodeSnapshot(Uint8Array.fromHex(GOLDEN)), snapshot);
  assertEquals(snapshotBody(snapshot), ascii("state"));
});

Deno.test("snapshot file: round-trips, also at an offset in a buffer", async () => {
  await fc.assert(fc.property(fc.uint8Array({ maxLength: 200 }), fc.nat(9), (body, before) => {
    const { bytes } = encodeSnapshot(POSITION, CONFIGURATION, body);
    const buffer = new Uint8Array(before + bytes.length + 5).fill(0xFF);
    buffer.set(bytes, before);
    const decoded = decodeSnapshot(buffer.subarray(before, before + bytes.length));
    assertEquals(new Uint8Array(snapshotBody(decoded)), body);
  }));
});

Deno.test("snapshot file: every flipped bit and every truncation is refused", () => {
  const whole = Uint8Array.fromHex(GOLDEN);
  for (let at = 0; at < whole.length; at++) {
    assertRefused(whole.subarray(0, at), `${at} bytes`);
    for (let bit = 0; bit < 8; bit++) {
      const bytes = whole.slice();
      bytes[at]! ^= 1 << bit;
      assertRefused(bytes, `bit ${bit} of byte ${at}`);
    }
  }
  assertRefused(Uint8Array.of(...whole, 0), "a byte too many");
});

Deno.test("snapshot file: bad contents with a valid checksum are rejected", () => {
  const members = '{"voters":[],"learners":[]}';
  assert(decodeSnapshot(file(`{"index":1,"term":1,"config":${members}}`)).index === 1);
  const deep = "[".repeat(200_000) + "]".repeat(200_000);
  const bad: Record<string, Uint8Array> = {
    "another version": file(HEADER, HEADER.length, "02"),
    "a header longer than the file": file(HEADER, HEADER.length + 1),
    "a header of 4 GiB": file(HEADER, 2 ** 32 - 1),
    "a header cut short": file(HEADER, HEADER.length - 1),
    "no header": file(""),
    "not JSON": file("{"),
    "nothing": file("null"),
    "a number": file("7"),
    "no membership": file('{"index":1,"term":1}'),
    "a membership of nothing": file('{"index":1,"term":1,"config":null}'),
    "a bottomless membership": file(`{"index":1,"term":1,"config":${deep}}`),
    "a bottomless header": file(deep),
    "no index": file(`{"term":1,"config":${members}}`),
    "index 0": file(`{"index":0,"term":1,"config":${members}}`),
    "a negative term": file(`{"index":1,"term":-1,"config":${members}}`),
    "an index in words": file(`{"index":"1","term":1,"config":${members}}`),
  };
  for (const [name, bytes] of Object.entries(bad)) assertRefused(bytes, name);
});
