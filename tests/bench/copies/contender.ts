// Who is measured: a stream of a cluster of three servers on this machine. Clusters run side by
// side for the whole bench, as one that nobody asks uses next to nothing.

import type { Target } from "../cell.ts";
import type { ChildOptions } from "../child.ts";

/** A stream of a running cluster. */
export interface Contender {
  readonly name: string;
  /** What is on disk, and where, when a publish is acknowledged. */
  readonly kept: string;
  /** Its load process: a module, or another program that answers the same commands. */
  readonly load: string | ChildOptions;
  /** Where the load connects: the stream's leader. */
  target(): Promise<Target>;
  /** Process id of the stream's leader. */
  leader(): Promise<number>;
}
