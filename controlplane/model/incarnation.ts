// Incarnations distinguish streams or caches that have had the same name. They are chosen before a
// command is proposed, because the state machine must be deterministic.

/** A random incarnation from 1 to 2^53 - 1. */
export function randomIncarnation(): number {
  const [high, low] = crypto.getRandomValues(new Uint32Array(2)) as Uint32Array & [number, number];
  return (high >>> 11) * 2 ** 32 + low || 1;
}
