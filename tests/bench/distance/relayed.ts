// Puts a server at a distance.

import { Child } from "../child.ts";

/** Starts a relay to `port` that `resources` owns, and returns the relay's port. */
export async function relayed(
  resources: AsyncDisposableStack,
  port: number,
  roundTripMs: number,
): Promise<number> {
  const relay = resources.use(Child.module("distance/relay.ts", [`${port}`, `${roundTripMs}`]));
  return (await relay.answer<{ port: number }>()).port;
}
