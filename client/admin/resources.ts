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
