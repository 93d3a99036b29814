// A contender is one measured system: a stream on a local cluster of three servers. All clusters
// run for the whole benchmark, since an idle one uses almost no resources.

import type { Target } from "../cell.ts";
import type { ChildOptions } from "../child.ts";

export interface Contender {
  readonly name: string;
  /** For the report: which replicas have written or fsynced a publish when it is acknowledged. */
  readonly durability: string;
  /** The load generator: a module path, or another program that accepts the same commands. */
  readonly load: string | ChildOptions;
  /** Where the load connects: the stream's leader. */
  target(): Promise<Target>;
  /** Process id of the stream's leader. */
  leader(): Promise<number>;
}
