// Replaces `fetch.ts` in browser bundles (spec/client.md §1): browsers have neither files nor
// custom root certificates.

import { UnsupportedError } from "../errors/classes.ts";
import type { TrustingFetch } from "./fetch.ts";

/** The error for a `feature` that browsers lack. */
export function unsupported(feature: string): UnsupportedError {
  const message = `browsers have no ${feature}: pass a short-lived token, and no CA certificates`;
  return new UnsupportedError({ message, operation: "connect", feature }, "runtime_unsupported");
}

/** Always throws: browsers have no files. @throws {UnsupportedError} `runtime_unsupported` */
export function readLocalFile(_path: string | URL): string {
  throw unsupported("files");
}

/** Returns `path`: browsers have no folders to search. */
export function findUpwards(path: string): string {
  return path;
}

/** Always throws: browsers take no custom CAs. @throws {UnsupportedError} `runtime_unsupported` */
export function fetchTrusting(_caCerts: readonly string[]): TrustingFetch {
  throw unsupported("custom root certificates");
}
