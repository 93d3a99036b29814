// What a recovered socket finds in its `data`.

import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { decodeRecord, decodeSession, encodeRecord, encodeSession } from "./record.ts";

Deno.test("a session keeps the values that JSON would change", () => {
  const seen = new Map([["a", new Set([new Date(7), Buffer.from("b")])]]);
  const session = { sid: "s", data: { ends: new Date(5), seen, limits: [Infinity, NaN, null] } };
  assertEquals(decodeSession(encodeSession(session)), session);
  const user = { toJSON: () => ({ since: new Date(1) }) };
  assertEquals(decodeSession(encodeSession({ data: user })), { data: user.toJSON() });
});

Deno.test("a session is a plain record with one optional member", () => {
  const [session, data] = [{ data: new Date(0) }, new Date(0).toJSON()];
  assertEquals(decodeRecord<{ data: unknown }>(encodeSession(session)).value.data, data);
  assertEquals(decodeSession(encodeRecord("id", session)), { data });
});
