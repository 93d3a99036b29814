/**
 * What only Felix's own packages use. It may change in any release.
 * @module
 */

export { excessIn, MAX_ITEMS, MAX_STRING_LENGTH, type SizeSchema } from "./body_limits.ts";
export { checkJson, JsonError, JsonScanner } from "./json_scanner.ts";
export { CREDENTIAL_DELETED, isReplaced, SECRET_REPLACED, secretClaim } from "./auth/rotation.ts";
export type { Rotation } from "./auth/rotation.ts";
export { namesSubjects, notOnData, splitFilter, splitSubjects } from "./auth/permission.ts";
export { mergeStreamChanges, type StreamChanges } from "./stream_patch.ts";
export { blameOldDeno, requireFileLocks } from "./process/old_deno.ts";
export * from "./fleet_features.ts";
