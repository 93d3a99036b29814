// The fast path must be equivalent to the codec: every request that it accepts decodes the same way
// with the codec, and every response has the same bytes.

import { assert, assertEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import { ByteWriter, decodeMessage, encodeMessage, WireError } from "@felix/wire";
import type { CacheDeleteMessage, CacheGetMessage, CachePutMessage, Message } from "@felix/wire";
import { decodeRawPut, encodeWithRawValue } from "@felix/wire/internal";
import { QuickCache, QuickRequest, scopeHashOf } from "./cache_fast_path.ts";

const TENANT = "t1";
const NAMESPACE = "default";
const CACHE = "sessions";
const scope = { tenant_id: TENANT, namespace: NAMESPACE, cache: CACHE };

function payloadOf(message: Message, encode = encodeMessage): Uint8Array {
  const out = new ByteWriter();
  encode(message, out);
  return out.written().subarray(12);
}

const key = fc.oneof(
  fc.string({ unit: "grapheme-ascii", maxLength: 40 }),
  fc.string({ unit: "grapheme", maxLength: 10 }),
);
const value = fc.uint8Array({ maxLength: 300 });
const requestId = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n });
const ttl = fc.option(
  fc.oneof(fc.bigInt({ min: 0n, max: 600_000n }), fc.bigInt({ min: 0n, max: 2n ** 64n - 1n })),
);
const ttlOf = ({ ttlMs }: QuickRequest) => ttlMs === null ? null : BigInt(ttlMs);

const request: fc.Arbitrary<CacheGetMessage | CachePutMessage | CacheDeleteMessage> = fc.oneof(
  fc.record({ key, request_id: requestId }).map((rest) => ({
    type: "cache_get" as const,
    ...scope,
    ...rest,
  })),
  fc.record({ key, request_id: requestId }).map((rest) => ({
    type: "cache_delete" as const,
    ...scope,
    ...rest,
  })),
  fc.record({ key, value, request_id: requestId, ttl_ms: ttl }).map(
    (rest) => ({ type: "cache_put" as const, ...scope, ...rest }),
  ),
);

Deno.test("the cache fast path parses and responds exactly like the general codec", async () => {
  const quick = new QuickCache(TENANT, NAMESPACE, CACHE);
  const into = new QuickRequest();
  let read = 0;
  await fc.assert(
    fc.property(request, fc.option(value), (message, found) => {
      const payload = payloadOf(message);
      if (!quick.read(payload, into)) return;
      read++;
      assertEquals(`cache_${into.operation}`, message.type);
      assertEquals(into.key, message.key);
      const out = new ByteWriter();
      const expected = new ByteWriter();
      const request_id = message.request_id!;
      if (message.type === "cache_put") {
        assertEquals([...into.value!], [...message.value]);
        assertEquals(ttlOf(into), message.ttl_ms);
        quick.answerOk(out, payload, into);
        encodeMessage({ type: "cache_ok", request_id }, expected);
      } else {
        quick.answerValue(out, payload, into, found);
        const answer = { type: "cache_value", ...scope, key: message.key, request_id } as const;
        encodeMessage({ ...answer, value: found }, expected);
      }
      assertEquals(out.written(), expected.written());
    }),
    { numRuns: 2000 },
  );
  assert(read > 200, `the usual requests are read in place, not ${read} of 2000`);
});

Deno.test("a cache hit is returned as raw bytes if the get asks for that", () => {
  const quick = new QuickCache(TENANT, NAMESPACE, CACHE);
  const into = new QuickRequest();
  const answer = (type: string, id: string, found: Uint8Array | null, version?: number) => {
    const text = JSON.stringify({ type, ...scope, key: "k", request_id: 0, raw: true });
    const payload = new TextEncoder().encode(text.replace(":0,", `:${id},`));
    if (!quick.read(payload, into)) return "codec";
    const out = new ByteWriter();
    quick.answerValue(out, payload, into, found, version);
    return out.written()[12] === 0 ? [...out.written().subarray(12)] : "json";
  };
  const found = Uint8Array.of(7, 8);
  assertEquals(answer("cache_get", "4294967298", found), [0, 0, 0, 0, 1, 0, 0, 0, 2, 7, 8]);
  assertEquals(answer("cache_get", "1", null), "json");
  assertEquals(answer("cache_get", "1", found, 5), "json");
  assertEquals(answer("cache_get", "9007199254740993", found), "json");
  assertEquals(answer("cache_delete", "1", found), "codec");
});

Deno.test("the fast path declines a corrupt request or agrees with the general codec", async () => {
  const quick = new QuickCache(TENANT, NAMESPACE, CACHE);
  const into = new QuickRequest();
  await fc.assert(
    fc.property(request, fc.nat(), fc.nat({ max: 255 }), fc.nat(), (message, at, byte, cut) => {
      const whole = payloadOf(message);
      const damaged = whole.slice(0, cut % 3 === 0 ? cut % (whole.length + 1) : whole.length);
      if (damaged.length > 0) damaged[at % damaged.length] = byte;
      if (!quick.read(damaged, into)) return;
      const decoded = decodeMessage(damaged);
      assertEquals(decoded.type, `cache_${into.operation}`);
      assert("key" in decoded && "request_id" in decoded && "cache" in decoded);
      assertEquals(decoded.key as unknown, into.key);
      assertEquals([decoded.cache, decoded.namespace, decoded.tenant_id] as unknown[], [
        CACHE,
        NAMESPACE,
        TENANT,
      ]);
      const digits = new TextDecoder().decode(damaged.subarray(into.idStart, into.idEnd));
      assertEquals(decoded.request_id, BigInt(digits));
      if (decoded.type === "cache_put") assertEquals(ttlOf(into), decoded.ttl_ms);
    }),
    { numRuns: 5000 },
  );
});

Deno.test("the cache fast path leaves other caches and unusual requests to the full codec", () => {
  const quick = new QuickCache(TENANT, NAMESPACE, CACHE);
  const into = new QuickRequest();
  const get = { type: "cache_get", ...scope, key: "k", request_id: 1n } as const;
  assert(quick.read(payloadOf(get), into));
  const others: Message[] = [
    { ...get, cache: "session" },
    { ...get, tenant_id: "t2" },
    { ...get, key: 'a"b' },
    { ...get, key: "\u00e9" },
    { type: "cache_get", ...scope, key: "k" },
    { ...get, request_id: 2n ** 64n - 1n },
    { ...get, type: "cache_put", value: new Uint8Array(1), ttl_ms: 2n ** 53n + 1n },
    { ...get, type: "cache_put", value: new Uint8Array(1), ttl_ms: 1n, follows: 1n },
  ];
  for (const other of others) assertEquals(quick.read(payloadOf(other), into), false);
});

Deno.test("the cache fast path reads the TTL of a raw put and of one in base64", () => {
  const quick = new QuickCache(TENANT, NAMESPACE, CACHE);
  const into = new QuickRequest();
  const put = { ...scope, key: "k", value: Uint8Array.of(1), request_id: 1n };
  for (const encode of [encodeMessage, encodeWithRawValue]) {
    for (const ttl_ms of [600_000n, null, 0n, 999_999_999_999_999n]) {
      assert(quick.read(payloadOf({ type: "cache_put", ...put, ttl_ms }, encode), into));
      assertEquals(ttlOf(into), ttl_ms);
    }
  }
  const text = new TextDecoder().decode(payloadOf({ type: "cache_put", ...put, ttl_ms: null }));
  for (const unusual of ["", "05", "-5", "1.5", "1e3", "5null", "null5", '"5"']) {
    const payload = new TextEncoder().encode(text.replace("null", unusual));
    assertEquals(quick.read(payload, into), false, unusual);
  }
});

Deno.test("every get, put and delete has the scope hash of its cache", async () => {
  const name = fc.oneof(key, fc.constant('a"b'), fc.constant("long".repeat(300)));
  await fc.assert(fc.property(request, name, name, (message, namespace, cache) => {
    const { scopeHash } = new QuickCache(TENANT, namespace, cache);
    for (const encode of [encodeMessage, encodeWithRawValue]) {
      assertEquals(scopeHashOf(payloadOf({ ...message, namespace, cache }, encode)), scopeHash);
    }
  }));
});

Deno.test("a raw put means what its JSON does, and a damaged one is never misread", async () => {
  const quick = new QuickCache(TENANT, NAMESPACE, CACHE);
  const into = new QuickRequest();
  const puts = request.filter(({ type }) => type === "cache_put");
  let read = 0;
  await fc.assert(
    fc.property(puts, fc.nat(), fc.nat(255), (message, at, byte) => {
      const whole = payloadOf(message, encodeWithRawValue);
      assertEquals(decodeRawPut(whole), decodeMessage(payloadOf(message)));
      const cut = whole.slice(0, at % whole.length);
      assertThrows(() => decodeRawPut(cut), WireError);
      for (const payload of [whole, cut, whole.with(at % whole.length, byte)]) {
        if (!quick.read(payload, into)) continue;
        read++;
        const { key, value } = into;
        const request_id = quick.requestId(payload, into);
        const put = { type: "cache_put", ...scope, key, value, request_id, ttl_ms: ttlOf(into) };
        assertEquals<unknown>(decodeRawPut(payload), put);
      }
    }),
    { numRuns: 2000 },
  );
  assert(read > 50, `the usual puts are read in place, not ${read}`);
});

Deno.test("a raw value is refused before any request but a put without a value", () => {
  const put = { ...scope, key: "k", value: Uint8Array.of(1), request_id: 1n };
  const conditional = { type: "cache_put_if", ...put, condition: "absent" } as const;
  assertEquals(
    decodeRawPut(payloadOf(conditional, encodeWithRawValue)),
    decodeMessage(payloadOf(conditional)),
  );
  for (const other of [conditional, { type: "cache_get", ...scope, key: "k" } as const]) {
    const payload = Uint8Array.of(3, 0, 0, 0, 1, 7, ...payloadOf(other));
    assertThrows(() => decodeRawPut(payload), WireError);
  }
});
