// A safeguard that a simulation has to miss when it is gone.

/** A safeguard and how to remove it. */
export interface Mutant {
  /** What goes wrong without it. */
  readonly name: string;
  /** Below the subject's folder. */
  readonly file: string;
  /** Stands in the file exactly once. */
  readonly from: string;
  readonly to: string;
  /**
   * The profile that notices it soonest; `null`: a scenario does. For the cluster simulation, the
   * argument of `--scenario`.
   */
  readonly profile: string | null;
}
