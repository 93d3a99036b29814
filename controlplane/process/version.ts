// The version of this build.

import manifest from "../deno.json" with { type: "json" };

/** Version of the control plane. */
export const VERSION: string = manifest.version;
