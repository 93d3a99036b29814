/**
 * What only Felix's own packages use. It may change in any release.
 * @module
 */

export type { VersionedCache } from "./cache/cache_handle.ts";
export type { EntryVersion } from "./cache/versioned.ts";
export { connect, type CreatingClient } from "./client.ts";
export { Sharing } from "./connection/sharing.ts";
export type { Census, ChildState, ParentJob } from "./jobs/child_census.ts";
export { listJobs } from "./jobs/job_list.ts";
export type { QueueLink } from "./jobs/queue_link.ts";
export { limitsOf } from "./jobs/queue_settings.ts";
export * from "./jobs/steps/engine.ts";
export { type StoredFields, storedFieldsOf } from "./jobs/stored_fields.ts";
export { blocksOf } from "./publish/record_blocks.ts";
export { prefixWarning } from "./token/user_token.ts";
export { credentialTokens } from "./token/credentials.ts";
