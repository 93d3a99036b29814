// The two libraries with which the client reads files. Rule: each is loaded at its first use, and
// synchronously, because `configFromEnv` and the admin client's constructor are synchronous.
// Browser bundles use `browser_libraries.ts`.

import { builtin } from "./builtin.ts";

/** Exists only in a bundle, which then contains the libraries and runs each when it is required. */
declare const require: ((specifier: string) => unknown) | undefined;

/** The part of `@exodus/bytes` that the client uses. */
export interface EncodingLibrary {
  legacyHookDecode(bytes: Uint8Array): string;
}

/** The part of `js-yaml` that the client uses. */
export interface YamlLibrary {
  readonly FAILSAFE_SCHEMA: unknown;
  loadAll(text: string, options: { readonly schema: unknown }): unknown[];
}

/** Never called: Deno downloads only the packages that it finds in an import. */
function _download(): unknown {
  return [import("npm:@exodus/bytes@1.16.0/encoding-lite.js"), import("npm:js-yaml@5.7.1")];
}

/** Loads a package that Deno has downloaded. It needs no permission. */
function load(specifier: string): unknown {
  const advice = "pass the settings instead of a file";
  const url = import.meta.resolve(specifier);
  const path = builtin("node:url", advice).fileURLToPath(url);
  return builtin("node:module", advice).createRequire(url)(path);
}

/** Loads `@exodus/bytes`. */
export function encodingLibrary(): EncodingLibrary {
  const library = typeof require === "function"
    ? require("npm:@exodus/bytes@1.16.0/encoding-lite.js")
    : load("npm:@exodus/bytes@1.16.0/encoding-lite.js");
  return library as EncodingLibrary;
}

/** Loads `js-yaml`. */
export function yamlLibrary(): YamlLibrary {
  const library = typeof require === "function"
    ? require("npm:js-yaml@5.7.1")
    : load("npm:js-yaml@5.7.1");
  return library as YamlLibrary;
}
