// The V8 flags with which every launcher starts a broker.

/**
 * V8 flags for the broker. V8 counts buffers towards the threshold for a full garbage collection,
 * and derives that threshold from the broker's small heap; without a minimum size, collections take
 * half of the CPU time under load. Pretenuring is disabled because it mistakes requests that await
 * an fsync for long-lived objects, which from then on survive until a full collection. A young
 * generation of half the default size saves 30 MiB at no measurable cost. The memory reducer is
 * disabled because its collections, after some idle seconds, halve the speed of the next burst of
 * work. The flags must be set when the process starts.
 */
export const BROKER_V8_FLAGS: string =
  "--v8-flags=--initial-old-space-size=64,--max-semi-space-size=16," +
  "--no-allocation-site-pretenuring,--no-memory-reducer";
