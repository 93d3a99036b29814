// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/gateway/credentials";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type Identity = Named<now.Identity, {
  controlPlane?: import("@felix/client").ControlPlaneAccess; tenant: string;
  token: import("@felix/client").TokenProvider }>;
type ModuleValues = Kept<typeof now, {
  identify: (authorization: string, __1: { adminApi?: null | {
    fetch: ((input: RequestInfo | URL,
    init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
    client?: Deno.HttpClient }) => Promise<Response>); urls: ReadonlyArray<string> };
    controlPlane: null | { fetch: ((input: RequestInfo | URL,
    init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
    client?: Deno.HttpClient }) => Promise<Response>);
    urls: ReadonlyArray<string> } }) => Promise<Identity>;
}>;
