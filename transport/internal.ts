/**
 * What only Felix's own packages use. It may change in any release.
 * @module
 */

export { defaultRoots } from "./default_roots.ts";
