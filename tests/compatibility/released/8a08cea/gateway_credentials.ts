// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/gateway/credentials";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type Identity = Named<now.Identity, { tenant: string;
  token: import("@felix/client").TokenProvider }>;
export type CredentialTokens = Named<now.CredentialTokens, {
  broker: import("@felix/client").TokenProvider; controlPlane: () => Promise<string> }>;
type ModuleValues = Kept<typeof now, {
  identify: (authorization: string, controlPlane: null | {
    fetch: ((input: RequestInfo | URL,
    init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
    client?: Deno.HttpClient }) => Promise<Response>);
    urls: ReadonlyArray<string> }) => Promise<Identity>;
  credentialTokens: (controlPlane: {
    fetch: ((input: RequestInfo | URL,
    init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
    client?: Deno.HttpClient }) => Promise<Response>);
    urls: ReadonlyArray<string> }, tenant: string, name: string,
    secret: string) => Promise<CredentialTokens>;
  claimsOf: (token: string) => { [key: string]: unknown };
}>;
