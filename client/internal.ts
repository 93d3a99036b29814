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
export { isOutputCursor } from "./jobs/output/output_format.ts";
export { queueStatus } from "./jobs/queue_handle.ts";
export type { QueueLink } from "./jobs/queue_link.ts";
export { limitsOf } from "./jobs/queue_settings.ts";
export type { QueueStatus } from "./jobs/queue_status.ts";
export * from "./jobs/steps/engine.ts";
export { type StoredFields, storedFieldsOf } from "./jobs/stored_fields.ts";
export { blocksOf } from "./publish/record_blocks.ts";
export { credentialTokens } from "./token/credentials.ts";

// What the console uses, which imports no other package.
export { offeredCommand, type OfferedWord } from "@felix/wire/internal";
export { permissionsOf } from "./admin/rbac.ts";

// What only the `felix` command uses.
export { adminOptionsOf, restOf } from "./admin/admin_client.ts";
export { snake } from "./admin/http/names.ts";
export type { Rest } from "./admin/http/rest.ts";
export { Client } from "./client.ts";
export { credentialOptions } from "./config/credential_options.ts";
export { developmentOptions, present } from "./connect_from_environment.ts";
export type { Broker } from "./connection/broker.ts";
export type { Channel } from "./connection/channel.ts";
export { refusalOf } from "./connection/refusal.ts";
export { errorFromRefusal } from "./errors/broker_failure.ts";
export type { FelixGroup } from "./groups/group_handle.ts";
export { settingsIn } from "./groups/group_settings.ts";
export { formatAddress, parseAddresses, parseAdvertisedAddress } from "./internal/address.ts";
export { fromJson, fromUtf8, toBytes } from "./internal/bytes.ts";
export { shown } from "./config/shown.ts";
export { didYouMean } from "./internal/nearest.ts";
export { FALLBACK_BACKOFF } from "./jobs/job_worker.ts";
export { JOB_STATES } from "./jobs/queue_handle.ts";
export { publishIf } from "./publish/publish_if.ts";
export { decodeFile } from "./runtime/decode_file.ts";
export { tcpFirst } from "./runtime/fallback.ts";
export { fetchTrusting, findUpwards } from "./runtime/fetch.ts";
export { dialerFor, monotonicMs } from "./runtime/runtime.ts";
export { type FelixStream, SHARD_ACCESS } from "./stream/stream_handle.ts";
export { askPage } from "./stream/stream_page.ts";
export { nearestOffset } from "./stream/time_offsets.ts";
export { checkedFilters } from "./subscribe/subjects.ts";
export { credentialsText, readCredentials } from "./token/credentials.ts";
export { DEVELOPMENT_FILE, isLocalUrl, parseDevelopment } from "./token/development_file.ts";
export { claimsOf } from "./token/token_life.ts";
