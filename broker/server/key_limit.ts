// The length limit for cache, counter and state keys (spec/semantics.md §6.1). Rule: it applies to
// writes only, so a longer key that is already stored can be read and deleted.

import type { BrokerContext } from "./context.ts";
import type { Refusal } from "./refusal.ts";

/** The longest key that the protocol between brokers carries. */
const MAX_FORWARDED_KEY_BYTES = 65_535;

/** Why `key` cannot be written; `null` if it can. */
export function keyRefusal({ settings }: BrokerContext, key: string): Refusal | null {
  return ifLonger(key, settings.maxKeyBytes, "shorten it or raise FELIX_MAX_KEY_BYTES");
}

/** Why a request for `key` cannot be forwarded; `null` if it can. */
export function forwardedKeyRefusal(key: string): Refusal | null {
  return ifLonger(key, MAX_FORWARDED_KEY_BYTES, "send the request to the shard's leader");
}

function ifLonger(key: string, maxBytes: number, advice: string): Refusal | null {
  // A UTF-16 code unit takes at most three bytes.
  if (key.length * 3 <= maxBytes || new TextEncoder().encode(key).length <= maxBytes) return null;
  return { code: "limit_exceeded", message: `the key is longer than ${maxBytes} bytes: ${advice}` };
}
