// Names about caches that brokers share with the control plane.

/** The fleet feature that lets a cache have `max_bytes`, which every broker must then enforce. */
export const CACHE_LIMITS_FEATURE = "deno_cache_limits";
