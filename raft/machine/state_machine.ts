// The interface of a replicated state machine. Its state must depend on the commands alone, not on
// a clock, randomness, configuration or insertion order (spec/raft.md §9.1).

/** Deterministic inputs that accompany a command. */
export interface CommandContext {
  /** Log index of the command. */
  readonly index: number;
  /** The proposing leader's wall clock, in milliseconds since 1970; never decreases. */
  readonly nowMs: number;
  /**
   * The compatibility level that the command was sent with. Every build must reject features above
   * it: an older build would not understand them, and the states would diverge.
   */
  readonly level: number;
}

/** A deterministic state machine. */
export interface StateMachine {
  /** The highest compatibility level that this build supports, 1 or more (spec/raft.md §9.5). */
  readonly level: number;
  /**
   * The highest level to which a leader may raise the group in the current state. A lower value
   * than `level` lets the members go back to an older build. Default: `level`.
   */
  readonly maxGroupLevel?: number;
  /** Applies a command and returns its response, which may be a rejection. Never throws. */
  apply(command: Uint8Array, context: CommandContext): Uint8Array;
  /**
   * Serializes the state in chunks, byte-identical on all members that applied the same commands.
   * Nothing is applied until the last chunk is consumed.
   */
  save(): Iterable<Uint8Array>;
  /** Replaces the state with the output of `save`. */
  restore(state: Uint8Array): void;
}
