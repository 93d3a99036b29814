// A mutant removes one safeguard; a simulation must then fail.

/** A safeguard and how to remove it. */
export interface Mutant {
  /** The failure that the safeguard prevents. */
  readonly name: string;
  /** Path relative to the subject's folder. */
  readonly file: string;
  /** Text to replace; must occur exactly once in the file. */
  readonly from: string;
  readonly to: string;
  /**
   * The profile that detects the mutant soonest; `null` if a scenario test detects it. For the
   * cluster simulation, the argument of `--scenario`.
   */
  readonly profile: string | null;
}
