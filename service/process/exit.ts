// Exit codes of a server process (spec/operations.md §7).

/** Process exit codes. */
export const EXIT = { clean: 0, failed: 1, configuration: 2, internal: 70 } as const;
