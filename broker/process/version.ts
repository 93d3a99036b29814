// The version of this build, for `--version`, logs and metrics.

import manifest from "../deno.json" with { type: "json" };

export const VERSION: string = manifest.version;
/** The commit that the broker was built from; `unknown` when it runs from source. */
export const COMMIT = "unknown";
