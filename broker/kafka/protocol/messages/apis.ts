// The supported request types and versions, and the TypeScript types of their bodies.

import { ADMIN_APIS } from "./admin_apis.ts";
import { DATA_APIS } from "./data_apis.ts";
import { type Decoded, type Encodable, type Field, parseFields } from "./fields.ts";
import { GROUP_APIS } from "./group_apis.ts";

export type Tables = typeof DATA_APIS & typeof GROUP_APIS & typeof ADMIN_APIS;

/** The name of a request type. */
export type ApiName = keyof Tables;

/** A decoded request body. A field that the version lacks has its default. */
export type Request<A extends ApiName> = Decoded<Tables[A]["request"]>;

/** A response body to encode. An absent field is encoded as its default. */
export type Response<A extends ApiName> = Encodable<Tables[A]["response"]>;

/** A request body to encode. An absent field is encoded as its default. */
export type PartialRequest<A extends ApiName> = Encodable<Tables[A]["request"]>;

/** A decoded response body. A field that the version lacks has its default. */
export type DecodedResponse<A extends ApiName> = Decoded<Tables[A]["response"]>;

/** The supported versions of one request type. */
export interface ApiVersionRange {
  /** The request type. */
  readonly name: ApiName;
  /** The request type's numeric key on the wire. */
  readonly apiKey: number;
  /** The oldest supported version. */
  readonly minVersion: number;
  /** The newest supported version. */
  readonly maxVersion: number;
}

/** A request type with its parsed tables. */
export interface Api extends ApiVersionRange {
  /** The first version with compact lengths and tagged fields (KIP-482). */
  readonly flexibleFrom: number;
  readonly request: readonly Field[];
  readonly response: readonly Field[];
}

/** Every request type, in order of its key. */
export const APIS: readonly Api[] = Object.entries({ ...DATA_APIS, ...GROUP_APIS, ...ADMIN_APIS })
  .map(([name, table]) => ({
    name: name as ApiName,
    apiKey: table.apiKey,
    minVersion: table.versions[0],
    maxVersion: table.versions[1],
    flexibleFrom: table.flexibleFrom ?? Infinity,
    request: parseFields(table.request),
    response: parseFields(table.response),
  }))
  .sort((a, b) => a.apiKey - b.apiKey);

/** The version ranges that an ApiVersions response lists. */
export const API_VERSIONS: readonly ApiVersionRange[] = APIS.map(
  ({ name, apiKey, minVersion, maxVersion }) => ({ name, apiKey, minVersion, maxVersion }),
);
