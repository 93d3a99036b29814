// Times and limits that workers promise and brokers rely on (spec/jobs.md §4).

/** A worker starts a prefetched job within this time, or returns it (spec/jobs.md §4). */
export const WORKER_RESERVE_MS = 200;
/** A worker reports within this time that it has started a job, by extending its claim. */
export const WORKER_START_MS: number = 2.5 * WORKER_RESERVE_MS;
/** A poll names at most this many `lost_polls`. */
export const MAX_LOST_POLLS = 32;
