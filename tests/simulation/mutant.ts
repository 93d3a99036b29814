// A mutant removes one safeguard; a simulation must then fail.

/** A safeguard and how to remove it. */
export interface Mutant {
  /** The failure that the safeguard prevents. */
  readonly name: string;
  /** The file to change, relative to the source folder of the simulation being tested. */
  readonly file: string;
  /** Text to replace; must occur exactly once in the file. */
  readonly from: string;
  readonly to: string;
  /**
   * The profile that detects the mutant soonest; `null` if a scenario test detects it. For the
   * cluster simulation, the argument of `--scenario`.
   */
  readonly profile: string | null;
  /** A seed that has detected it, which is tried before all others; default 1. */
  readonly seed?: number;
}
