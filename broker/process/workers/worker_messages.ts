// Messages between a broker's main thread and its workers. Both run the same build, so nothing is
// validated.

import type { FamilySnapshot, KeyPair } from "@felix/service";
import type { BrokerSettings } from "../../config/settings.ts";
import type { Prepared } from "../prepare.ts";

export type WorkerOrder =
  | { readonly type: "start"; readonly start: WorkerStart }
  /** The client address of each worker. */
  | { readonly type: "addresses"; readonly addresses: readonly string[] }
  /** Read the catalog file again. */
  | { readonly type: "reload" }
  /** Present this certificate to new connections. */
  | { readonly type: "certificate"; readonly tls: KeyPair }
  | { readonly type: "scrape" }
  /** Drain within `budgetMs`; 0 closes immediately. */
  | { readonly type: "stop"; readonly budgetMs: number };

export interface WorkerStart {
  /** The worker's number, from 1; the main thread is worker 0. */
  readonly number: number;
  readonly settings: BrokerSettings;
  readonly prepared: Prepared;
  readonly tls: KeyPair;
}

export type WorkerReport =
  | { readonly type: "serving"; readonly port: number }
  | { readonly type: "metrics"; readonly values: readonly FamilySnapshot[] }
  | WorkerEnd;

export interface WorkerEnd {
  readonly type: "ended";
  readonly code: number;
  /** The subsystems that did not drain in time. */
  readonly forced: readonly string[];
}
