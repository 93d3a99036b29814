// Helpers shared by the stream and cache calls (spec/client.md §18).

import type { Query } from "./http/rest.ts";

/**
 * Builds the query of a create request. It lets the control plane choose the consistency if none is
 * given.
 */
export function createQuery({ consistency }: { readonly consistency?: string }): Query {
  return consistency === undefined ? { consistency: "auto" } : {};
}

/** Makes the bigint `incarnation` non-enumerable, so that `JSON.stringify` accepts `info`. */
export function serializable<Info extends { readonly incarnation?: bigint }>(info: Info): Info {
  if (info.incarnation === undefined) return info;
  return Object.defineProperty(info, "incarnation", { enumerable: false });
}

/** What a stream or cache reports, but is no option of a call. */
const REPORTED = ["tenant", "asCreated", "jobRetention"];
/** What it also reports, but only its creation can set. */
const IDENTITY = ["name", "namespace", "keyMapping"];
/** What every returned stream and cache has. */
const WHOLE = ["tenant", "namespace", "name", "shards", "replicationFactor", "consistency"];

/** The settings in `given`, which may be a whole stream or cache as an earlier call returned it. */
export function settingsIn<Given extends object>(given: Given, call: "create" | "update"): Given {
  const has = (name: string): boolean => Object.hasOwn(given ?? {}, name);
  // A `tenant` that the caller wrote must be refused, since the call would not go to that tenant.
  if (!has("asCreated") && !WHOLE.every(has)) return given;
  const omitted = call === "create" ? REPORTED : [...REPORTED, ...IDENTITY];
  const settings = Object.entries(given).filter(([name]) => !omitted.includes(name));
  return Object.fromEntries(settings) as Given;
}
