// The text that Prometheus scrapes (format 0.0.4), written by prom-client from plain numbers. Where
// a server has several workers, their numbers are added to those of the process.

import type { Metric } from "prom-client";
import type { Family, FamilySnapshot } from "./family.ts";

const CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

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
  async render(others: readonly (readonly FamilySnapshot[])[] = []): Promise<string> {
    // An aggregation only looks at names, values and how they are added.
    const all = [this.read(), ...others] as unknown as Metric[][];
    // Loading it at the start would delay a server by a twentieth.
    const { AggregatorRegistry } = await import("prom-client");
    return await AggregatorRegistry.aggregate(all).metrics();
  }
}

/** A page of metrics as an answer. */
export function metricsAnswer(text: string): Response {
  return new Response(text, { headers: { "content-type": CONTENT_TYPE } });
}
