// Golden bytes of each record kind in format 1, and rejection of malformed records. Changing any of
// these bytes makes the journals of running members unreadable.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { RaftError } from "../raft_error.ts";
import { decodeRecord, RecordBatch } from "./record_codec.ts";
import type { StoredRecord } from "./record_codec.ts";

const ascii = (text: string) => new TextEncoder().encode(text);
const u64 = (value: number) => value.toString(16).padStart(16, "0");

const configuration = { voters: [{ id: 1, address: "a:1" }], learners: [] };
const members = '{"voters":[{"id":1,"addr":"a:1"}],"learners":[]}';
const meta = { clusterId: "c", memberId: 3, genesis: null, journalId: "0f" };
const metaText = (genesis: string) =>
  `{"cluster_id":"c","node_id":3,"genesis":${genesis},"journal_id":"0f","format":1}`;

const GOLDEN: [string, StoredRecord, string][] = [
  [
    "entry",
    { kind: "entry", entry: { index: 258, term: 2, kind: 0, data: ascii("hi") } },
    "0100" + "0000000000000102" + "0000000000000002" + "00" + "6869",
  ],
  [
    "entry without data",
    { kind: "entry", entry: { index: 2 ** 53 - 1, term: 7, kind: 2, data: ascii("") } },
    "0100" + "001fffffffffffff" + "0000000000000007" + "02",
  ],
  ["truncate", { kind: "truncate", from: 7, term: 3 }, "0101" + u64(7) + u64(3)],
  ["vote", { kind: "hard_state", term: 5, vote: 2 }, "0102" + u64(5) + "01" + u64(2) + "00"],
  ["no vote", { kind: "hard_state", term: 5, vote: 0 }, "0102" + u64(5) + "00" + u64(0) + "00"],
  ["commit hint", { kind: "commit_hint", index: 9 }, "0103" + u64(9)],
  [
    "snapshot",
    {
      kind: "snapshot",
      snapshot: { index: 10, term: 4, configuration, fileBytes: 300, checksum: 0xDEAD_BEEF },
    },
    "0104" + u64(10) + u64(4) + u64(300) + "deadbeef" + "00000030" + ascii(members).toHex(),
  ],
  ["purge", { kind: "purge", upTo: { index: 8, term: 4 } }, "0105" + u64(8) + u64(4)],
  ["meta", { kind: "meta", meta }, "0106" + ascii(metaText("null")).toHex()],
  [
    "meta with a genesis",
    { kind: "meta", meta: { ...meta, genesis: "ab" } },
    "0106" + ascii(metaText('"ab"')).toHex(),
  ],
  ["vote withheld", { kind: "vote_withheld", withheld: true }, "010701"],
  ["vote given", { kind: "vote_withheld", withheld: false }, "010700"],
];

function encode(record: StoredRecord): Uint8Array {
  const batch = new RecordBatch();
  batch.add(record);
  return batch.body.slice(4);
}

for (const [name, record, hex] of GOLDEN) {
  Deno.test(`a journal record encodes to its reference bytes: ${name}`, () => {
    assertEquals(encode(record).toHex(), hex);
    assertEquals(decodeRecord(Uint8Array.fromHex(hex)), record);
  });
}

Deno.test("journal record: a batch is a sequence of length-prefixed records", () => {
  const batch = new RecordBatch();
  const data = new Uint8Array(3000).fill(7);
  for (let round = 0; round < 2; round++) {
    batch.clear();
    batch.add({ kind: "vote_withheld", withheld: true });
    batch.add({ kind: "entry", entry: { index: 1, term: 1, kind: 0, data } });
    batch.add({ kind: "commit_hint", index: 1 });
    assertEquals(batch.count, 3);
    const head = "00000003" + "010701" + (3019).toString(16).padStart(8, "0") + "0100";
    assertEquals(batch.body.subarray(0, 13).toHex(), head);
    assertEquals(batch.body.length, 7 + 4 + 3019 + 4 + 10);
    assertEquals(batch.body.subarray(-14).toHex(), "0000000a" + "0103" + u64(1));
  }
});

Deno.test("journal record: malformed records are rejected", () => {
  const bad = {
    "nothing": "",
    "half a head": "01",
    "another format": "0203" + u64(9),
    "an unknown kind": "0108" + u64(9),
    "too short": "0103" + u64(9).slice(2),
    "too long": "0103" + u64(9) + "00",
    "an entry without its kind": "0100" + u64(1) + u64(1),
    "an entry of an unknown kind": "0100" + u64(1) + u64(1) + "03",
    "a number that is not exact": "0103" + "0020000000000000",
    "a vote for nobody": "0102" + u64(5) + "01" + u64(0) + "00",
    "no vote, for somebody": "0102" + u64(5) + "00" + u64(2) + "00",
    "neither yes nor no": "010702",
    "a membership cut short": "0104" + u64(1) + u64(1) + u64(1) + "00000000" + "00000003" + "7b7d",
    "a meta record of another format": "0106" +
      ascii(metaText("null").replace('"format":1', '"format":2')).toHex(),
    "a meta record that is not JSON": "0106ff",
  };
  for (const [name, hex] of Object.entries(bad)) {
    const error = assertThrows(() => decodeRecord(Uint8Array.fromHex(hex)), RaftError);
    assertEquals(error.code, "corrupt", name);
  }
});

Deno.test("journal record: an entry's data is not copied when it is read", () => {
  const payload = encode({
    kind: "entry",
    entry: { index: 1, term: 1, kind: 0, data: ascii("data") },
  });
  const record = decodeRecord(payload);
  assert(record.kind === "entry" && record.entry.data.buffer === payload.buffer);
});
