// What the calls for streams and caches share (spec/client.md §18).

import type { Query } from "./rest.ts";

/** Lets the control plane choose the consistency of three or more replicas, unless one is given. */
export function createQuery(
  { consistency, replicationFactor = 1 }: {
    readonly consistency?: string;
    readonly replicationFactor?: number;
  },
): Query {
  return consistency === undefined && replicationFactor >= 3 ? { consistency: "auto" } : {};
}

/** Makes `incarnation` a non-enumerable bigint, so that `JSON.stringify` works on the result. */
export function serializable<Info extends { readonly incarnation?: bigint }>(info: Info): Info {
  if (info.incarnation === undefined) return info;
  const value = BigInt(info.incarnation);
  return Object.defineProperty(info, "incarnation", { value, enumerable: false });
}
