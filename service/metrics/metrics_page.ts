// The text that Prometheus scrapes (format 0.0.4), written by prom-client from plain numbers. Where
// a server has several workers, their numbers are added to those of the process.

import type * as prometheus from "prom-client";
// The package's index would add a twentieth to a server's start, for clients that are not used.
import untyped from "prom-client/aggregator";
import type { Family, FamilySnapshot } from "./family.ts";

const AggregatorRegistry: typeof prometheus.AggregatorRegistry = untyped;

/** The numbers of one server or worker. */
export class MetricsPage {
  readonly #families: readonly Family[];

  /** `families` are read when somebody scrapes, in this order. */
  constructor(families: readonly Family[]) {
    this.#families = families;
  }

  /** The values now, as `render` takes them from other workers. */
  read(): readonly FamilySnapshot[] {
    return this.#families.map((family) => family.get());
  }

  /** The text now, over these values and those of `others`. */
  render(others: readonly (readonly FamilySnapshot[])[] = []): Promise<string> {
    // An aggregation only looks at names, values and how they are added.
    const all = [this.read(), ...others] as unknown as prometheus.Metric[][];
    return AggregatorRegistry.aggregate(all).metrics();
  }
}

/** A page of metrics as an answer. */
export function metricsAnswer(text: string): Response {
  const headers = { "content-type": AggregatorRegistry.PROMETHEUS_CONTENT_TYPE };
  return new Response(text, { headers });
}
