// Arguments and flags that several commands have: positions, claims, shards. Pure.

import type { RecordReference } from "../groups/claim_types.ts";
import type { ShardChoice } from "../routing/shard_choice.ts";
import type { StartPosition } from "../types.ts";
import { misused } from "./flags.ts";
import type { FlagTable, FlagValues } from "./flags.ts";

/** A claimed record as a command line names it. */
export interface ClaimReference extends RecordReference {
  /** Which delivery; 0 = not said. */
  readonly attempts: number;
}

/** One shard instead of all. */
export const SHARD: FlagTable = { shard: { takes: "N", summary: "only this shard" } };
/** Where to begin. */
export const FROM: FlagTable = {
  from: { takes: "POSITION", summary: "latest, earliest or an offset" },
};
/** Which shard is written to. */
export const KEY_OR_SHARD: FlagTable = {
  key: { takes: "KEY", summary: "the key that picks the shard" },
  shard: { takes: "N", summary: "the shard by its number, instead of --key" },
};
/** A write at one offset or not at all. */
export const EXPECT: FlagTable = {
  expect: { takes: "N", summary: "only if this is the next offset of the shard" },
};
/** Do not ask. */
export const YES: FlagTable = { yes: { short: "y", summary: "do not ask for confirmation" } };

/** `latest`, `earliest` or an offset. @throws {InvalidArgumentError} */
export function readPosition(text: string): StartPosition {
  if (text === "latest" || text === "earliest") return text;
  if (/^\d+$/.test(text)) return BigInt(text);
  return misused(`a position is latest, earliest or an offset, not ${JSON.stringify(text)}`);
}

/** `SHARD:OFFSET` or `SHARD:OFFSET:ATTEMPTS`. @throws {InvalidArgumentError} */
export function readClaim(text: string): ClaimReference {
  const parts = /^(\d{1,9}):(\d+)(?::(\d{1,9}))?$/.exec(text);
  if (parts === null) {
    return misused(`a claim is SHARD:OFFSET or SHARD:OFFSET:ATTEMPTS, not ${JSON.stringify(text)}`);
  }
  const [, shard, offset, attempts = "0"] = parts;
  return { shard: Number(shard), offset: BigInt(offset!), attempts: Number(attempts) };
}

/** The shards that `--shard` leaves. */
export function shardsOf(flags: FlagValues): { readonly shards: "all" | number } {
  return { shards: flags.count("shard") ?? "all" };
}

/** What `--key` or `--shard` says. @throws {InvalidArgumentError} */
export function shardChoiceOf(flags: FlagValues): ShardChoice {
  const key = flags.text("key");
  const shard = flags.count("shard");
  if (shard === undefined) return key === undefined ? {} : { key };
  return key === undefined ? { shard } : misused("--key cannot be combined with --shard");
}

/** Every `NAME=VALUE` of a flag. @throws {InvalidArgumentError} */
export function pairsOf(flags: FlagValues, flag: string): [name: string, value: string][] {
  return flags.all(flag).map((text) => {
    const at = text.indexOf("=");
    if (at < 1) misused(`--${flag} takes NAME=VALUE, not ${JSON.stringify(text)}`);
    return [text.slice(0, at), text.slice(at + 1)];
  });
}
