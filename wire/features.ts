// Feature bits, each of which advertises support for a message or a field; they never appear in a
// frame header (spec/wire.md §3.5). There are two 32-bit words; the second applies only with
// `FEATURE_EXTENDED`.

/** Supports the `topology` request. */
export const FEATURE_TOPOLOGY = 0x0000_0001;
/** Supports `not_leader` responses. */
export const FEATURE_REDIRECT = 0x0000_0002;
/** Supports `cache_delete`. */
export const FEATURE_CACHE_DELETE = 0x0000_0004;
/** Supports `group_poll`, `group_ack` and `group_nack`. */
export const FEATURE_CONSUMER_GROUP = 0x0000_0008;
/** Supports `group_dead_letters`, `group_discard` and `group_redrive`. */
export const FEATURE_GROUP_DEAD_LETTERS = 0x0000_0010;
/** Supports `stream_shards`. */
export const FEATURE_STREAM_SHARDS = 0x0000_0020;
/** Supports `cache_watch`. */
export const FEATURE_CACHE_WATCH = 0x0000_0040;
/** Supports `retained` on `cache_watch`. */
export const FEATURE_CACHE_WATCH_RETAINED = 0x0000_0080;
/** Supports `counter_add` and `counter_get`. */
export const FEATURE_COUNTERS = 0x0000_0100;
/** Supports `producer_init`, `publish_idempotent` and `publish_refused`. */
export const FEATURE_IDEMPOTENT_PRODUCER = 0x0000_0200;
/** Supports `cache_shards`. */
export const FEATURE_CACHE_SHARDS = 0x0000_0400;
/** Supports `code`, `retry` and `detail` on `error` and `publish_error`. */
export const FEATURE_ERROR_CODES = 0x0000_0800;
/** Supports `shard_moved` as the last frame of an event stream. */
export const FEATURE_SHARD_MOVED = 0x0000_1000;
/** Unknown requests are answered `unsupported`. */
export const FEATURE_UNSUPPORTED = 0x0000_2000;
/** Supports the publish refusal reason `sequence_reused`. */
export const FEATURE_SEQUENCE_REUSED = 0x0000_4000;
/** Supports `publish_window`, with responses in request order. */
export const FEATURE_PUBLISH_PIPELINE = 0x0000_8000;
/** Supports `commit` (an event and state changes, written atomically) and `state_get`. */
export const FEATURE_ATOMIC_COMMIT = 0x0001_0000;
/** The publish window is per stream, not per connection. */
export const FEATURE_STREAM_PUBLISH_WINDOW = 0x0002_0000;
/** Supports `shard_owners`. */
export const FEATURE_SHARD_OWNERS = 0x0004_0000;
/** Acked publishes are answered after the write. */
export const FEATURE_ACK_ON_COMMIT = 0x0008_0000;
/** Supports `consumer` and `reclaim` on `group_poll`. */
export const FEATURE_GROUP_CONSUMER = 0x0010_0000;
/** Supports `subscription_lagged`. */
export const FEATURE_SUBSCRIPTION_LAGGED = 0x0020_0000;
/** Supports `skipped_before` on group records. */
export const FEATURE_GROUP_SKIPPED = 0x0040_0000;
/** Supports `publisher` on group records. */
export const FEATURE_GROUP_PUBLISHER = 0x0080_0000;
/** Supports `group_seek`, `group_describe` and `group_delete`. */
export const FEATURE_GROUP_ADMIN = 0x0100_0000;
/** Supports `cache_put_if`, `cache_delete_if`, and `version` on `cache_value`. */
export const FEATURE_CACHE_CONDITIONAL = 0x0200_0000;
/** Supports `offset_for_time`, and `timestamp_micros` on group records. */
export const FEATURE_RECORD_TIMESTAMPS = 0x0400_0000;
/** Supports `group_extend`, `group_dead_letter`, delayed nacks and `visibility_ms` on a poll. */
export const FEATURE_GROUP_CLAIM_CONTROL = 0x0800_0000;
/** Supports `publish_if`, and `expected_offset` on `commit`. */
export const FEATURE_PUBLISH_CONDITIONAL = 0x1000_0000;
/** Supports `stream_read`. */
export const FEATURE_STREAM_READ = 0x2000_0000;
/** Supports `queue_capacity` on `subscribe`. */
export const FEATURE_SUBSCRIBE_QUEUE = 0x4000_0000;
/** Not a feature itself: indicates that a second feature word follows. */
export const FEATURE_EXTENDED = 0x8000_0000;

/** Second feature word: supports `shard_inspect` and `subscriptions_list`. */
export const FEATURE_HI_INSPECT = 0x01;
/** Second feature word: supports `stream_deleted` as the last frame of an event stream. */
export const FEATURE_HI_STREAM_DELETED = 0x02;
/** Second feature word: supports `publish_width` and `stale_width` errors. */
export const FEATURE_HI_PUBLISH_WIDTH = 0x04;
/** Second feature word: supports `shard` on publishes. */
export const FEATURE_HI_EXPLICIT_SHARD = 0x08;
/** Second feature word: supports `trim_before` and `trim_headers`. */
export const FEATURE_HI_HEAD_TRIM = 0x10;
/** Second feature word: supports `lease_token` on `cache_put_if`. */
export const FEATURE_HI_LEASE_TOKEN = 0x20;
/** Second feature word: plain publishes are acknowledged as they complete, in any order. */
export const FEATURE_HI_PUBLISH_ANSWER_ON_COMPLETION = 0x40;
/** Second feature word: supports `end` on `subscribe`, and `subscription_ended`. */
export const FEATURE_HI_SUBSCRIBE_END = 0x80;
/** Second feature word: supports `ack_durability` on `stream_shards_view`. */
export const FEATURE_HI_ACK_DURABILITY = 0x100;

/** Bit of `deno_features` (this implementation only): JSON publishes may have `blocks`. */
export const DENO_FEATURE_JSON_BLOCKS = 0x01;
