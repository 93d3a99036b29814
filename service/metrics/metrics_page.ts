// Renders Prometheus text (format 0.0.4). In a server with several workers, their
// values are aggregated with those of the process.

import type { Metric, Registry } from "@prometheus-io/client";
import type { Family, FamilySnapshot } from "./family.ts";

const CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

/** The metrics of one server or worker. */
export class MetricsPage {
  readonly #families: readonly Family[];

  /** `families` are read on each scrape, in this order. */
  constructor(families: readonly Family[]) {
    this.#families = families;
  }

  /** The current values, in the form that `render` accepts from other workers. */
  read(): readonly FamilySnapshot[] {
    return this.#families.map((family) => family.get());
  }

  /** Renders the current values, aggregated with those of `others`. */
  async render(others: readonly (readonly FamilySnapshot[])[] = []): Promise<string> {
    // The cast is safe: aggregation reads only names, values and aggregators.
    const all = [this.read(), ...others] as unknown as Metric[][];
    // Imported lazily: loading it at startup would add about 5% to the start time.
    // The package's entry point would open a `BroadcastChannel` that cannot be closed.
    const registry = await import("@prometheus-io/client/lib/registry.js");
    return await (registry.default as unknown as typeof Registry).aggregate(all).metrics();
  }
}

/** Wraps metrics text in an HTTP response. */
export function metricsAnswer(text: string): Response {
  return new Response(text, { headers: { "content-type": CONTENT_TYPE } });
}
