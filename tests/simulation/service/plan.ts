// What one run of the service simulation does. A seed draws a plan, and any member can be fixed.

import { Random } from "../random.ts";
import { type KindName, KINDS } from "./calls.ts";

const DISTURBANCES = [
  "reset",
  "gap",
  "crash",
  "restart",
  "slowDisk",
  "crowd",
  "move",
  "drain",
] as const;
export type DisturbanceName = typeof DISTURBANCES[number];

/** How the latency of a disk depends on what its machine leads. */
const DISK_LOADS = ["none", "eachShard", "busyShard"] as const;
export type DiskLoad = typeof DISK_LOADS[number];

/** The brokers that the client is configured with: all, or one that leads or follows at first. */
const ADDRESSES = ["all", "leader", "follower"] as const;

/** One seed in this many also waits for the cluster to come to rest. */
export const LONG_EVERY = 16;

export interface Plan {
  /** Each call is one of these, which all use a stream or all use a cache. */
  readonly kinds: readonly KindName[];
  /** Calls a second. */
  readonly rate: number;
  readonly keys: number;
  readonly brokers: number;
  /** What the distance between the client and the brokers adds to a round trip. */
  readonly roundTripMs: number;
  /** The timeout of a call, as a multiple of the time that it takes alone. */
  readonly deadline: number;
  readonly disturbance: DisturbanceName;
  /** How long a gap, a slow disk or the absence of a broker lasts. */
  readonly lastsMs: number;
  /** The number of slow readers in a crowd, and the bytes that each downloads. */
  readonly readers: number;
  readonly downloadBytes: number;
  /** The RSS of an idle broker, which has 512 MiB. */
  readonly residentMiB: number;
  /** Unless `off`, the run continues for minutes with this load on the disks. */
  readonly rest: "off" | DiskLoad;
  /** The client discovers the addresses that it is not given, and can reach them. */
  readonly addresses: typeof ADDRESSES[number];
}

/** Whether the operator causes the disturbance, so that the cluster can prepare for it. */
export function isPlanned(disturbance: DisturbanceName): boolean {
  return disturbance === "move" || disturbance === "drain";
}

/** The plan of `seed`, with the `fixed` members overriding its choices. */
export function planOf(seed: number, fixed: Partial<Plan> = {}): Plan {
  const random = new Random(Math.imul(seed, 7919));
  const family = random.pick(["stream", "cache"]);
  const names = (Object.keys(KINDS) as KindName[]).filter((name) => KINDS[name].family === family);
  const drawn = random.pick(DISTURBANCES);
  const disturbance = fixed.disturbance ?? drawn;
  const kinds = new Set([random.pick(names), random.pick(names)]);
  // A crowd and a reset harm reads above all, and only a read shows the order of puts.
  if (disturbance === "crowd" || disturbance === "reset" || kinds.has("put")) {
    kinds.add(family === "stream" ? "read" : "get");
  }
  const plan: Plan = {
    kinds: [...kinds],
    rate: random.pick([20, 100, 400]),
    keys: random.pick([1, 50]),
    brokers: random.pick([1, 3]),
    roundTripMs: random.pick([0, 10, 40, 150]),
    deadline: random.pick([5, 20, 200]),
    disturbance,
    lastsMs: random.pick([500, 3000, 8000]),
    readers: random.pick([16, 32]),
    downloadBytes: random.pick([1_000_000, 4_000_000]),
    residentMiB: random.pick([200, 340]),
    rest: seed % LONG_EVERY === 0 ? random.pick(DISK_LOADS) : "off",
    addresses: random.pick(ADDRESSES),
    ...fixed,
  };
  return isPlanned(disturbance) || plan.rest !== "off" ? { ...plan, brokers: 3 } : plan;
}

/** A plan as `name=value,...`, with `+` between the kinds. */
export function formatPlan(plan: Plan): string {
  const members = Object.entries({ ...plan, kinds: plan.kinds.join("+") });
  return members.map((pair) => pair.join("=")).join(",");
}

/**
 * Parses the format of `formatPlan`; members may be omitted.
 * @throws {RangeError} for an unknown member or value
 */
export function parsePlan(text: string): Partial<Plan> {
  return Object.fromEntries(
    text.split(",").filter(Boolean).map((pair) => {
      const [name = "", value = ""] = pair.split("=");
      return [name, parseMember(name, value)];
    }),
  );
}

function parseMember(name: string, value: string): unknown {
  const oneOf = <Name extends string>(names: readonly Name[], given: string): Name => {
    const found = names.find((each) => each === given);
    if (found === undefined) throw new RangeError(`${name} takes ${names.join(", ")}`);
    return found;
  };
  if (name === "disturbance") return oneOf(DISTURBANCES, value);
  if (name === "rest") return oneOf(["off", ...DISK_LOADS], value);
  if (name === "addresses") return oneOf(ADDRESSES, value);
  if (name === "kinds") {
    const kinds = value.split("+").map((kind) => oneOf(Object.keys(KINDS) as KindName[], kind));
    if (new Set(kinds.map((kind) => KINDS[kind].family)).size === 1) return kinds;
    throw new RangeError("kinds takes calls of a stream, or calls of a cache, but not both");
  }
  const members = Object.keys(planOf(1));
  if (!members.includes(name)) throw new RangeError(`a plan has ${members.join(", ")}`);
  const least = name === "roundTripMs" ? 0 : 1;
  if (/^\d+$/.test(value) && Number(value) >= least) return Number(value);
  throw new RangeError(`${name} takes an integer of at least ${least}`);
}
