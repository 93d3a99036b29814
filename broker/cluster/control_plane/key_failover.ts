// Fetches the keys that verify tokens from any control plane instance, or from the cache if none
// responds (spec/controlplane.md §11.3). Rules: a 404 from one instance is not final, since it may
// be catching up; an instance that hangs leaves time to ask the next.

import type { MetadataCache } from "../metadata/metadata_cache.ts";

/** Timeout for each instance. The caller allows five seconds in total. */
const EACH_MS = 1500;

export interface KeyFailoverOptions {
  /** Base URLs of the instances. The caller's URL starts with the first one. */
  readonly urls: readonly string[];
  readonly fetch: typeof fetch;
  /** `null`: keys are not cached. */
  readonly memory: MetadataCache | null;
  /** How long cached keys may be used, in milliseconds. */
  readonly maxAgeMs: number;
  readonly wallMs: () => number;
}

/** A `fetch` for keys that tries each instance in turn, and then falls back to the cache. */
export function keyFailover(options: KeyFailoverOptions): typeof fetch {
  const { urls, memory, maxAgeMs, wallMs } = options;
  const bases = urls.map((url) => url.replace(/\/+$/, ""));
  return async (input, init) => {
    const path = String(input).slice(bases[0]!.length);
    let unknown: Response | null = null;
    const { signal } = init ?? {};
    for (const base of bases) {
      const late = AbortSignal.timeout(EACH_MS);
      try {
        const response = await options.fetch(base + path, {
          ...init,
          signal: signal ? AbortSignal.any([signal, late]) : late,
        });
        if (response.status >= 500 || response.status === 404) {
          await response.body?.cancel();
          if (response.status === 404) unknown = new Response(null, { status: 404 });
          continue;
        }
        if (!response.ok) return response;
        const text = await response.text();
        memory?.saveKeys(path, { text, atMs: wallMs() });
        return new Response(text, { headers: { "content-type": "application/json" } });
      } catch (error) {
        const isOurs = late.aborted || signal?.aborted === true;
        if (!(error instanceof TypeError) && !isOurs) throw error;
      }
    }
    if (unknown !== null) return unknown;
    const cached = memory?.keysOf(path);
    if (cached !== undefined && wallMs() - cached.atMs < maxAgeMs) {
      return new Response(cached.text, { headers: { "content-type": "application/json" } });
    }
    throw new TypeError("no control plane instance is reachable");
  };
}
