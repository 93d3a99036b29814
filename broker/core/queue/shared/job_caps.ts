// The sizes of the batches in which a shard cleans up. No result may depend on them, which the
// simulation checks by shrinking them until a few jobs need several batches.

export const CAPS = {
  /** Jobs that are copied to the journal, or whose copies are deleted, in one turn. */
  movedJobs: 2048,
  /** Journal entries that are deleted in one append, since each write holds memory. */
  deletes: 4096,
  /** Dead jobs that are discarded together after their retention. */
  oldJobs: 1024,
  /** Jobs that a pass checks in a history entry that old errors keep. */
  pinChecks: 16,
  /** Ids and producers that are examined in one turn. */
  entries: 1024,
  /** Waiting jobs, and retrying jobs, that one request of a drain cancels. */
  drainedJobs: 8192,
} as const;
