// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/gateway/credentials";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { Identity } from "../f3f60c3/gateway_credentials.ts";

type ModuleValues = Kept<typeof now, {
  identify: (authorization: string, planes: null | { adminApi?: null | {
    fetch: ((input: RequestInfo | URL,
    init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
    client?: Deno.HttpClient }) => Promise<Response>); urls: ReadonlyArray<string> };
    controlPlane: null | { fetch: ((input: RequestInfo | URL,
    init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
    client?: Deno.HttpClient }) => Promise<Response>);
    urls: ReadonlyArray<string> } } | {
    fetch: ((input: RequestInfo | URL,
    init?: RequestInit) => Promise<Response>) & ((input: RequestInfo | URL, init?: RequestInit & {
    client?: Deno.HttpClient }) => Promise<Response>);
    urls: ReadonlyArray<string> }) => Promise<Identity>;
}>;
