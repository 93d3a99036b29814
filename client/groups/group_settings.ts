// The order and subject filters that a member requires of its group (spec/client.md §11.3). Rule:
// they are stored in no shard unless every shard accepts them.

import type { GroupDelivery } from "@felix/wire";
import { DENO_FEATURE_SHARD_ORDER } from "@felix/wire/internal";
import type { Negotiated } from "../config/features.ts";
import { InvalidArgumentError, UnsupportedError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import { checkedFilters } from "../subscribe/subjects.ts";
import type { CallOptions } from "../types.ts";
import { askGroup, type GroupRequest } from "./group_requests.ts";
import type { GroupScope } from "./group_scope.ts";
import type { StreamGroupOptions } from "./group_types.ts";

/** What the brokers need for a group's settings. */
const NEEDS = {
  any: {
    what: "a group's ordered and subjects need",
    release: "0.7.0",
    feature: "deno_group_settings",
  },
  wholeShard: { what: 'ordered: "shard" needs', release: "0.8.0", feature: "deno_0_8" },
};

/** The settings among a group's options; `null` if it has none. @throws {InvalidArgumentError} */
export function settingsIn({ ordered, subjects }: StreamGroupOptions): GroupDelivery | null {
  if (ordered === undefined && subjects === undefined) return null;
  if (ordered !== undefined && typeof ordered !== "boolean" && ordered !== "shard") {
    const message = 'ordered must be "shard", true or false';
    throw new InvalidArgumentError({ message, operation: "group" });
  }
  const filters = checkedFilters(subjects, "group");
  return {
    ...ordered !== undefined && { ordered: ordered !== false },
    ...ordered === "shard" && { whole_shard: true },
    ...filters && { subjects: filters },
  };
}

/** Whether a group must store `settings`, because they are not its defaults. */
export function needsStoring(settings: GroupDelivery | null): boolean {
  return settings?.ordered === true || settings?.subjects !== undefined;
}

/** Whether a poll was refused because its group was deleted with its settings. */
export function areSettingsGone(error: unknown): boolean {
  return error instanceof FelixError && error.detail?.reason === "group_settings_gone";
}

/**
 * Gives `settings` to a new group, or checks that an existing group has them.
 * @throws {FelixError} `invalid_request`: the group has other settings
 * @throws {UnsupportedError} a broker cannot enforce them
 */
export async function joinGroup(
  context: LeaderContext,
  scope: GroupScope,
  shardCount: number,
  settings: GroupDelivery,
  options: CallOptions,
): Promise<void> {
  const join = (shard: number, dry_run: boolean): Promise<unknown> =>
    ask(context, scope, shard, settings, options, {
      operation: "group.join",
      effect: dry_run ? "read" : "repeatable",
      message: (fields, request_id) => ({
        type: "deno.group_join",
        ...fields,
        request_id,
        settings,
        dry_run,
      }),
    });
  const others = Array.from({ length: shardCount - 1 }, (_, at) => at + 1);
  try {
    await Promise.all(others.map((shard) => join(shard, true)));
    // The first shard decides between new members with different settings.
    await join(0, false);
    await Promise.all(others.map((shard) => join(shard, false)));
  } catch (error) {
    // Where no group can have settings, every group has the defaults.
    if (!(error instanceof UnsupportedError) || needsStoring(settings)) throw error;
  }
}

/** Changes the settings of one shard of a group. @throws {UnsupportedError} */
export function updateGroup(
  context: LeaderContext,
  scope: GroupScope,
  shard: number,
  settings: GroupDelivery,
  options: CallOptions,
): Promise<unknown> {
  return ask(context, scope, shard, settings, options, {
    operation: "group.update",
    effect: "repeatable",
    message: (fields, request_id) => ({
      type: "deno.group_update",
      ...fields,
      request_id,
      settings,
    }),
  });
}

async function ask(
  context: LeaderContext,
  scope: GroupScope,
  shard: number,
  { whole_shard }: GroupDelivery,
  options: CallOptions,
  request: Omit<GroupRequest<"cache_ok">, "feature" | "answer">,
): Promise<unknown> {
  const { operation } = request;
  const { what, release, feature } = whole_shard ? NEEDS.wholeShard : NEEDS.any;
  const check = ({ privateFeatures }: Negotiated): void => {
    if (!whole_shard || (privateFeatures ?? 0) & DENO_FEATURE_SHARD_ORDER) return;
    const message = "the broker would ignore whole_shard";
    throw new UnsupportedError({ message, operation, feature });
  };
  const whole = { ...request, check, feature: "consumerGroup", answer: "cache_ok" } as const;
  try {
    return await askGroup(context, scope, shard, whole, options);
  } catch (cause) {
    if (!(cause instanceof UnsupportedError)) throw cause;
    const message = `${what} brokers of ${release} or later, and in a cluster ` +
      `\`felix feature finalize ${feature}\``;
    throw new UnsupportedError({ message, operation, feature, cause });
  }
}
