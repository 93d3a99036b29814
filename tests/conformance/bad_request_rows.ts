// Rows of the bad-input table about requests that are well-formed but must be refused (spec/wire.md
// §4.2, §8.2 and §10).

import { type BadInputRow, error, type Expected } from "./bad_input_row.ts";
import { concat, frame, json, publish, publishBody, uint, utf8 } from "./frames.ts";
import { NO_OFFER } from "./raw_client.ts";

const names = { tenant_id: "t1", namespace: "default" };
const events = { ...names, stream: "events" };
const describe = json({ type: "group_describe", ...events, shard: 0, group: "g", request_id: 9 });
/** The request id 7 and ack mode of an acked binary publish. */
const ackPrefix = concat(uint(7, 8), uint(1, 1));
/** The bytes of a binary publish body that precede its record count. */
const beforeCount = publishBody({ payloads: [] }).slice(0, -4);
const malformedBatch: Expected = {
  ack: { ok: false, requestId: 7, message: "malformed publish batch", code: 4, retry: 5 },
};

const unknown: BadInputRow[] = [
  {
    name: "unknown type, UNSUPPORTED offered",
    send: json('{"type":"stream_fork","request_id":18446744073709551615,"x":{"y":[null]}}'),
    answer: { json: { type: "unsupported", request_type: "stream_fork" } },
    then: "continues",
  },
  {
    name: "unknown type, a non-u64 request id is treated as absent",
    send: json({ type: "stream_fork", request_id: -1 }),
    answer: {
      json: { type: "unsupported", request_type: "stream_fork", request_id: undefined },
    },
    then: "continues",
  },
  {
    name: "unknown type, UNSUPPORTED not offered",
    offer: NO_OFFER,
    send: json({ type: "stream_fork", request_id: 1 }),
    then: "ends",
  },
  {
    name: "extension",
    send: json({ type: "extension", name: "acme.x", request_id: 4, body: { a: 1 } }),
    answer: {
      json: {
        type: "unsupported",
        request_type: "extension",
        extension: "acme.x",
        request_id: 4,
      },
    },
    then: "continues",
  },
  {
    name: "broker-only type",
    send: json({ type: "ok" }),
    answer: error("unexpected message type", "invalid_request"),
    then: "ends",
  },
  {
    name: "error from a client",
    send: json({ type: "error", message: "you first" }),
    then: "ends",
  },
  {
    name: "publish_width is never answered",
    send: json({ type: "publish_width", ...names, stream: "wide", shards: 4 }),
    then: "continues",
  },
  {
    name: "deno.publish_resume is never answered, even without a refusal",
    send: json({ type: "deno.publish_resume", refused_id: 7 }),
    then: "continues",
  },
  {
    name: "request for a disabled feature, UNSUPPORTED offered",
    send: describe,
    answer: { json: { type: "unsupported", request_type: "group_describe", request_id: 9 } },
    then: "continues",
  },
  {
    name: "request for a disabled feature, UNSUPPORTED not offered",
    offer: NO_OFFER,
    send: describe,
    answer: { json: { type: "error", code: undefined } },
    then: "continues",
  },
];

const tenancy = ["stream_shards", "cache_get", "subscribe"].map((type): BadInputRow => ({
  name: `tenant mismatch: ${type}`,
  send: json({
    type,
    tenant_id: "t2",
    namespace: "default",
    ...(type === "cache_get" ? { cache: "sessions", key: "k" } : { stream: "events" }),
    request_id: 1,
  }),
  answer: error("tenant mismatch", "forbidden"),
  then: "ends",
}));

const publishes: BadInputRow[] = [
  {
    name: "acked binary: payload under 9 bytes",
    send: frame(0x0009, uint(1, 8)),
    then: "ends",
  },
  {
    name: "acked binary: ack mode 3",
    send: publish({ payloads: ["x"], requestId: 1, ackMode: 3 }),
    then: "ends",
  },
  ...([
    ["bad body", utf8("??")],
    ["huge count", concat(beforeCount, uint(0xffff_ffff, 4))],
    ["record longer than the frame", concat(beforeCount, uint(1, 4), uint(9, 4), utf8("x"))],
    ["not UTF-8", concat(uint(2, 2), uint(0xfffe, 2), publishBody({ payloads: ["x"] }).slice(4))],
  ] as const).map(([name, body]): BadInputRow => ({
    name: `acked binary: ${name}`,
    send: frame(0x0009, concat(ackPrefix, body)),
    answer: malformedBatch,
    then: "continues",
  })),
  {
    name: "acked binary: truncated producer prefix",
    send: frame(0x0109, concat(uint(7, 8), uint(2, 1), uint(1, 4))),
    answer: malformedBatch,
    then: "continues",
  },
  {
    name: "acked binary: tenant mismatch",
    send: publish({ tenant: "t2", payloads: ["x"], requestId: 8 }),
    answer: { ack: { ok: false, requestId: 8, message: "forbidden", code: 2, retry: 5 } },
    then: "continues",
  },
  {
    name: "acked binary: unknown stream",
    send: publish({ stream: "nowhere", payloads: ["x"], requestId: 9 }),
    answer: {
      ack: {
        ok: false,
        requestId: 9,
        message: "stream not found: tenant=t1 namespace=default stream=nowhere",
        code: 3,
        retry: 2,
      },
    },
    then: "continues",
  },
  {
    name: "acked binary: unknown stream, no codes offered",
    offer: NO_OFFER,
    send: publish({ stream: "nowhere", payloads: ["x"], requestId: 9 }),
    answer: { ack: { ok: false, requestId: 9, code: undefined, retry: undefined } },
    then: "continues",
  },
  ...([
    ["bad body", frame(0x0001, utf8("??"))],
    ["tenant mismatch", publish({ tenant: "t2", payloads: ["x"] })],
  ] as const).map(([name, send]): BadInputRow => ({
    name: `unacked binary: ${name}`,
    send,
    then: "ends",
  })),
  {
    name: "unacked binary: unknown stream",
    send: publish({ stream: "nowhere", payloads: ["x"] }),
    then: "continues",
  },
  {
    name: "idempotent bit without the acked bit",
    send: frame(0x0101, concat(uint(1, 8), uint(0, 8), publishBody({ payloads: ["x"] }))),
    then: "ends",
  },
  ...(["publish", "publish_batch"] as const).map((type): BadInputRow => ({
    name: `acked ${type} without a request id`,
    send: json({
      type,
      ...events,
      ...(type === "publish" ? { payload: "eA==" } : { payloads: ["eA=="] }),
    }),
    answer: error(
      `missing request_id for acked ${type === "publish" ? "publish" : "publish batch"}`,
      "invalid_request",
    ),
    then: "continues",
  })),
  {
    name: "JSON publish to an unknown stream",
    send: json({ type: "publish", ...names, stream: "nowhere", payload: "eA==", request_id: 3 }),
    answer: {
      json: { type: "publish_error", request_id: 3, code: "not_found", retry: "retry_after" },
    },
    then: "continues",
  },
  {
    name: "JSON publish to a shard beyond the shard count",
    send: json({ type: "publish", ...events, payload: "eA==", shard: 64, request_id: 3 }),
    answer: {
      json: { type: "publish_error", request_id: 3, code: "invalid_request", retry: "fatal" },
    },
    then: "continues",
  },
  {
    name: "unacked JSON publish to a shard beyond the shard count",
    send: json({ type: "publish", ...events, payload: "eA==", shard: 64, ack: "none" }),
    then: "continues",
  },
];

const lookups: BadInputRow[] = [
  {
    name: "subscribe to an unknown stream",
    send: json({ type: "subscribe", ...names, stream: "nowhere" }),
    answer: error(
      "stream not found: tenant=t1 namespace=default stream=nowhere",
      "not_found",
      "retry_after",
    ),
    then: "ends",
  },
  {
    name: "unknown cache, with a request id",
    send: json({ type: "cache_get", ...names, cache: "nowhere", key: "k", request_id: 1 }),
    answer: error("cache scope not found: t1/default/nowhere", "not_found", "retry_after"),
    then: "continues",
  },
  {
    name: "unknown cache, without a request id",
    send: json({ type: "cache_get", ...names, cache: "nowhere", key: "k" }),
    answer: error("cache scope not found: t1/default/nowhere", "not_found", "retry_after"),
    then: "ends",
  },
];

/** Rows about refused requests, in the order of the table. */
export const BAD_REQUEST_ROWS: readonly BadInputRow[] = [
  ...unknown,
  ...tenancy,
  ...publishes,
  ...lookups,
];
