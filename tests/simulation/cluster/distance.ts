// A long, slow link between one simulated machine and the other brokers. It is part of the network
// and not a fault, so it outlasts restarts and healing.

import { MemoryLink } from "@felix/transport/memory";
import type { Random } from "../random.ts";

export interface Path {
  readonly bytesPerSecond: number;
  readonly roundTripMs: number;
}

/** Draws 1 to 32 Mbit/s, and a round trip of up to 300 ms. */
export function drawPath(random: Random): Path {
  return {
    bytesPerSecond: Math.round(125_000 * 2 ** random.between(0, 5)),
    roundTripMs: Math.round(random.between(2, 300)),
  };
}

/** The direction of the link that packets between two addresses cross, if they do. */
export type Distance = (
  from: string,
  to: string,
) => { readonly link: MemoryLink | undefined; readonly delayMs: number } | undefined;

/** Puts the address `far` behind one link to the other `addresses`. */
export function distance(far: string, addresses: readonly string[], path: Path): Distance {
  const direction = () => ({
    link: new MemoryLink(8 * path.bytesPerSecond),
    delayMs: path.roundTripMs / 2,
  });
  const [up, down] = [direction(), direction()];
  return (from, to) => {
    if (from === to || !addresses.includes(from) || !addresses.includes(to)) return undefined;
    return from === far ? up : to === far ? down : undefined;
  };
}
