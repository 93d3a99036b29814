// Replaces `libraries.ts` in browser bundles (spec/client.md §1): browsers have no files, so their
// bundles contain no library that reads one.

import { unsupported } from "./browser_fetch.ts";

/** Always throws: browsers have no files. @throws {UnsupportedError} `runtime_unsupported` */
export function encodingLibrary(): never {
  throw unsupported("files");
}

/** Always throws: browsers have no files. @throws {UnsupportedError} `runtime_unsupported` */
export function yamlLibrary(): never {
  throw unsupported("files");
}
