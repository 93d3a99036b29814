// The settings that a `create` option names (spec/client.md §19): their checks, and the refusal of
// a stream or cache that was created with others. A setting that is not named is never compared.

import type { LimitsViewMessage } from "@felix/wire";
import { offeredCommand } from "@felix/wire/internal";
import { InvalidArgumentError } from "../errors/classes.ts";
import type { QueueRetention } from "../jobs/queue_types.ts";
import type { Route } from "../routing/route.ts";

const MAX_SHARDS = 1024;

/** The settings of what is created. Only a cache has `maxBytes`, and only a stream a retention. */
export interface Wanted {
  readonly shards?: number | undefined;
  readonly maxBytes?: number | undefined;
  readonly retentionMs?: number | undefined;
  readonly retentionBytes?: number | undefined;
  /** Set if the stream is created as a queue. */
  readonly jobRetention?: QueueRetention | undefined;
}

/** Checks `shards` of a `create` option. @throws {InvalidArgumentError} */
export function checkShards(shards: number | undefined, operation: string): void {
  if (shards === undefined || (Number.isInteger(shards) && shards >= 1 && shards <= MAX_SHARDS)) {
    return;
  }
  const message = `create.shards is a whole number from 1 to ${MAX_SHARDS}`;
  throw new InvalidArgumentError({ message, operation });
}

/** The settings in the `create` option of a stream or cache. @throws {InvalidArgumentError} */
export function wantedOf(kind: Route["kind"], create: true | Wanted): Wanted {
  if (create === true) return {};
  const settings = kind === "cache"
    ? ["shards", "maxBytes"]
    : ["shards", "retentionMs", "retentionBytes"];
  const given = Object.keys(create ?? {});
  if (given.length === 0 || !given.every((name) => settings.includes(name))) {
    const message = `create is true or false, or { ${settings.join(", ")} }; for other ` +
      "settings, use the admin client's ensure";
    throw new InvalidArgumentError({ message, operation: kind });
  }
  checkShards(create.shards, kind);
  const named = Object.entries(create).filter(([, value]) => value !== undefined);
  for (const [name, value] of named) {
    if (Number.isSafeInteger(value) && value >= 1) continue;
    const message = `create.${name} is a whole number, 1 or more, not ${value}`;
    throw new InvalidArgumentError({ message, operation: kind });
  }
  return Object.fromEntries(named);
}

/** A stream's `retentionMs` as it is stored, in whole seconds. */
export function secondsOf(retentionMs: number): number {
  return Math.ceil(retentionMs / 1000);
}

/** The refusal of a `create` whose settings differ from those that exist. */
export function settingsDiffer({ resource }: Route, message: string): InvalidArgumentError {
  const detail = { reason: "settings_differ" };
  return new InvalidArgumentError({ message, operation: "create", resource, detail });
}

/** Refuses another shard count than `found`. @throws {InvalidArgumentError} */
export function compareShards(route: Route, { shards }: Wanted, found: number): void {
  if (shards === undefined || shards === found) return;
  throw settingsDiffer(
    route,
    `${route.kind} ${route.resource} has ${found} shard(s), but create asks for ${shards}. ` +
      `The count is fixed at creation: write shards: ${found}, or use a new name`,
  );
}

/** Refuses other limits, unless they were changed on purpose. @throws {InvalidArgumentError} */
export function compareLimits(
  tenant: string,
  route: Route,
  wanted: Wanted,
  found: LimitsViewMessage,
): void {
  if (!found.as_created) return;
  const { retentionMs, retentionBytes, maxBytes } = wanted;
  const limits = [
    ["retentionMs", "max-age-seconds", retentionMs && secondsOf(retentionMs), 1000],
    ["retentionBytes", "max-size-bytes", retentionBytes, 1],
    ["maxBytes", "max-bytes", maxBytes, 1],
  ] as const;
  const differences: string[] = [];
  const flags: Record<string, number> = {};
  for (const [name, flag, asked, unit] of limits) {
    const stored = Number((name === "retentionMs" ? found.max_age_seconds : found.max_bytes) ?? 0);
    if (asked === undefined || asked === stored) continue;
    const had = stored === 0 ? `no ${name}` : `${name}: ${stored * unit}`;
    differences.push(`${had}, but create asks for ${wanted[name]}`);
    flags[flag] = asked;
  }
  if (differences.length === 0) return;
  const { kind, namespace, name, resource } = route;
  throw settingsDiffer(
    route,
    `${kind} ${resource} was created with ${differences.join("; and with ")}. To change it, run ` +
      `\`${offeredCommand([kind, "update", name, { tenant, namespace }, flags])}\``,
  );
}
