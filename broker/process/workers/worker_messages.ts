// What a broker process and its further workers say to each other. Both are of one build, so
// nothing is checked.

import type { FamilySnapshot, KeyPair } from "@felix/service";
import type { BrokerSettings } from "../../config/settings.ts";
import type { Prepared } from "../prepare.ts";

/** To a worker. */
export type WorkerOrder =
  | { readonly type: "start"; readonly start: WorkerStart }
  /** Where clients reach each worker. */
  | { readonly type: "addresses"; readonly addresses: readonly string[] }
  /** Read the catalog file again. */
  | { readonly type: "reload" }
  /** Show this certificate from now on. */
  | { readonly type: "certificate"; readonly tls: KeyPair }
  | { readonly type: "scrape" }
  /** Drain, or close at once: `budgetMs` is 0. */
  | { readonly type: "stop"; readonly budgetMs: number };

/** What a worker begins with. */
export interface WorkerStart {
  /** From 1; the process itself is worker 0. */
  readonly number: number;
  readonly settings: BrokerSettings;
  readonly prepared: Prepared;
  readonly tls: KeyPair;
}

/** From a worker. */
export type WorkerReport =
  | { readonly type: "serving"; readonly port: number }
  | { readonly type: "metrics"; readonly values: readonly FamilySnapshot[] }
  | WorkerEnd;

/** The last that a worker says. */
export interface WorkerEnd {
  readonly type: "ended";
  /** As an exit code. */
  readonly code: number;
  /** What a drain had to cut off. */
  readonly forced: readonly string[];
}
