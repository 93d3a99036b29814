// The result type common to all simulations.

export interface Report {
  readonly seed: number;
  readonly profile: string;
  readonly events: number;
  /** Operations acknowledged to clients. */
  readonly acknowledged: number;
  readonly elections: number;
  /** Hash of the whole event sequence. */
  readonly hash: string;
}
