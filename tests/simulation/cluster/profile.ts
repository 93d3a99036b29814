// The configuration that a seed runs with. Everything not named here has its production default.

import type { FsyncMode } from "@felix/storage";
import { Random } from "../random.ts";

/** The size and settings of a simulated cluster and of all its streams and caches. */
export interface Profile {
  /** The number of machines. */
  readonly brokers: number;
  /** Brokers on each machine at the start, as in `felix server --workers`. */
  readonly workers: number;
  readonly replicas: number;
  readonly consistency: "Leader" | "Quorum";
  readonly fsync: FsyncMode | "shared";
  /** Segment size. Small values make a short run produce sealed segments. */
  readonly segmentBytes: number;
  /** Typical one-way network latency. */
  readonly latencyMs: number;
  /** Typical duration of an fsync. */
  readonly syncMs: number;
  /** Size from which caches and journals are compacted; 0 for the production sizes. */
  readonly compactBytes: number;
  /** How long a broker or its volume may be missing before its replicas are replaced. */
  readonly restoreAfterMs: number;
  /** The brokers' default duration of a claim (its visibility timeout). */
  readonly claimMs: number;
  /** Lifetime of the clients' tokens. */
  readonly tokenSeconds: number;
  /** Whether the brokers have Kafka listeners, and Kafka clients run. */
  readonly kafka: "on" | "off";
  /** Whether one machine reaches the other brokers over a long, slow link that the seed draws. */
  readonly distance: "on" | "off";
  /** The brokers' erasure deadline; 0 for none. */
  readonly eraseSeconds: number;
}

/** The profile of `seed`, with the `fixed` members overriding its choices. */
export function profileOf(seed: number, fixed: Partial<Profile> = {}): Profile {
  const random = new Random(Math.imul(seed, 7919));
  const profile: Profile = {
    brokers: random.pick([3, 3, 4, 5]),
    replicas: random.pick([1, 2, 3, 3, 3, 3, 5]),
    consistency: random.pick(["Quorum", "Quorum", "Leader"]),
    fsync: random.pick(["on_commit", "shared", "periodic", "none", "shared", "shared"]),
    segmentBytes: random.pick([2048, 16_384, 256 * 2 ** 20]),
    latencyMs: random.pick([0.2, 2, 10]),
    syncMs: random.pick([0.5, 4, 15]),
    compactBytes: random.pick([0, 1024, 4096]),
    restoreAfterMs: random.pick([20_000, 300_000]),
    claimMs: random.pick([5000, 5000, 10_000, 10_000, 30_000]),
    tokenSeconds: random.pick([5, 20, 900]),
    kafka: random.pick(["on", "off", "off", "off"]),
    workers: random.pick([1, 1, 1, 1, 1, 1, 2, 3]),
    distance: seed % 5 === 0 ? "on" : "off",
    eraseSeconds: random.pick([0, 0, 0, 0, 6, 20]),
    ...fixed,
  };
  return { ...profile, brokers: Math.max(profile.brokers, profile.replicas) };
}

/** A profile as `name=value,...`. */
export function formatProfile(profile: Profile): string {
  return Object.entries(profile).map((pair) => pair.join("=")).join(",");
}

/** Parses the format of `formatProfile`; members may be omitted. */
export function parseProfile(text: string): Partial<Profile> {
  return Object.fromEntries(
    text.split(",").filter(Boolean).map((pair) => {
      const [name = "", value] = pair.split("=");
      if (!(name in profileOf(0))) throw new RangeError(`a profile has no ${name}`);
      return [name, Number.isNaN(Number(value)) ? value : Number(value)];
    }),
  );
}
