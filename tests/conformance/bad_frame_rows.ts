// Rows of the bad-input table about headers, flags, authentication and JSON that cannot be read
// (spec/wire.md §2.3, §3.1, §4.1 and §10).

import { type BadInputRow, error, invalid, plainError } from "./bad_input_row.ts";
import { frame, json, publish, publishBody, uint, utf8 } from "./frames.ts";
import { FULL_OFFER, NO_OFFER } from "./raw_client.ts";

const topology = json({ type: "topology" });
const oversize = frame(0, new Uint8Array(0), { length: 16 * 1024 * 1024 + 1 });
const tooLarge = {
  json: {
    type: "error",
    code: "limit_exceeded",
    retry: "fatal",
    detail: { reason: "frame_too_large", limit_bytes: 16 * 1024 * 1024 },
  },
};

const headers: BadInputRow[] = [
  { name: "bad magic", send: frame(0, utf8("{}"), { magic: 0x464c5832 }) },
  { name: "bad version", send: frame(0, utf8("{}"), { version: 2 }) },
  { name: "oversize length, on the header alone", send: oversize, answer: tooLarge },
  { name: "oversize length, without error codes", offer: NO_OFFER, send: oversize },
  {
    name: "maximum encodable length",
    send: frame(0, new Uint8Array(0), { length: 0xffff_ffff }),
    answer: tooLarge,
  },
  { name: "bad magic before auth", offer: null, send: utf8("GET / HTTP/1.1\r\n\r\n") },
  {
    name: "payload over 64 KiB before auth, on the header alone",
    offer: null,
    send: frame(0, new Uint8Array(0), { length: 65_537 }),
  },
  { name: "FIN inside a header", send: topology.subarray(0, 7), finish: true as const },
  { name: "FIN inside a payload", send: topology.subarray(0, 15), finish: true as const },
  { name: "FIN at once", offer: null, send: new Uint8Array(0), finish: true as const },
].map((row) => ({ ...row, then: "ends" as const }));

const flags: BadInputRow[] = [
  {
    name: "unknown flag bit; its payload is consumed",
    send: frame(0x8000, utf8("whatever this is")),
    answer: error("unsupported frame flags", "invalid_request"),
    then: "continues",
  },
  {
    name: "unknown flag bit beside a known one",
    offer: NO_OFFER,
    send: frame(0x8001, publishBody({ payloads: ["x"] })),
    answer: plainError("unsupported frame flags"),
    then: "continues",
  },
  ...[0x0002, 0x0004, 0x0010].map((bit): BadInputRow => ({
    name: `base flag ${bit} from a client`,
    send: frame(bit, uint(0, 8)),
    answer: invalid,
    then: "ends",
  })),
  {
    name: "modifier flag without its base flag",
    send: frame(0x0008, uint(0, 8)),
    answer: invalid,
    then: "ends",
  },
];

const authentication: BadInputRow[] = [
  {
    name: "JSON request before auth",
    offer: null,
    send: topology,
    answer: { json: { type: "error", message: "auth required" } },
    then: "ends",
  },
  {
    name: "binary publish before auth",
    offer: null,
    send: publish({ payloads: ["x"], requestId: 1 }),
    answer: { json: { type: "error", message: "auth required" } },
    then: "ends",
  },
  {
    name: "auth refused",
    offer: null,
    send: json({ type: "auth", tenant_id: "t1", token: "no.such.token", ...FULL_OFFER }),
    answer: error("auth failed", "unauthenticated"),
    then: "ends",
  },
  {
    name: "auth refused, no codes offered",
    offer: null,
    send: json({ type: "auth", tenant_id: "t1", token: "no.such.token", client_flags: 1 }),
    answer: plainError("auth failed"),
    then: "ends",
  },
  {
    name: "auth for an invalid tenant name",
    offer: null,
    send: json({ type: "auth", tenant_id: "..", token: "x", ...FULL_OFFER }),
    answer: error("auth failed", "unauthenticated"),
    then: "ends",
  },
  {
    name: "second auth",
    send: json({ type: "auth", tenant_id: "t1", token: "x" }),
    answer: error("auth already established", "invalid_request"),
    then: "ends",
  },
];

const scope = '"tenant_id":"t1","namespace":"default","stream":"events"';

const malformed: BadInputRow[] = [
  ["not JSON", "nonsense"],
  ["empty payload", ""],
  ["an array", '["topology"]'],
  ["no type", '{"tenant_id":"t1"}'],
  ["type is not a string", '{"type":7}'],
  ["bytes after the object", '{"type":"topology"} x'],
  ["missing member", '{"type":"stream_shards","tenant_id":"t1"}'],
  ["bad base64", `{"type":"publish",${scope},"payload":"%%"}`],
  ["base64 without padding", `{"type":"publish",${scope},"payload":"eA"}`],
  ["number out of range", `{"type":"subscribe",${scope},"shard":4294967296}`],
  ["number with a fraction", `{"type":"stream_shards",${scope},"request_id":1.0}`],
  ["negative number", `{"type":"stream_shards",${scope},"request_id":-1}`],
  ["unknown enum value", `{"type":"subscribe",${scope},"start":"soon"}`],
  ["128 levels of nesting", `{"type":"topology","x":${"[".repeat(127)}${"]".repeat(127)}}`],
].map(([name, text]): BadInputRow => ({
  name: `malformed JSON: ${name}`,
  send: json(text!),
  answer: invalid,
  then: "ends",
}));

/** Rows about unparsable input, in the order of the table. */
export const BAD_FRAME_ROWS: readonly BadInputRow[] = [
  ...headers,
  ...flags,
  ...authentication,
  ...malformed,
];
