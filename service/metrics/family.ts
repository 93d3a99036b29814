// Prometheus metric families, built from plain numbers at scrape time. They have the data shape of
// `@prometheus-io/client`, which renders the text.

import type { Histogram } from "./histogram.ts";

/** One sample. */
export interface Sample {
  readonly value: number;
  readonly labels: Readonly<Record<string, string | number>>;
  /** Sample name if it differs from the family's, such as with a `_bucket` suffix. */
  readonly metricName?: string;
}

/** A family's values at scrape time. */
export interface FamilySnapshot {
  readonly name: string;
  readonly help: string;
  readonly type: "counter" | "gauge" | "histogram";
  readonly values: readonly Sample[];
  readonly aggregator: Aggregator;
}

/** How the workers' values are combined: summed, or taken from the first worker. */
export type Aggregator = "sum" | "first";

/** A metric family. */
export interface Family {
  readonly name: string;
  get(): FamilySnapshot;
}

/** Values of a family with one label. */
export type Labelled = Iterable<readonly [string, number]>;

/** A counter without labels. */
export function counter(name: string, help: string, read: () => number): Family {
  return family(name, help, "counter", () => [{ value: read(), labels: {} }]);
}

/** A gauge without labels. */
export function gauge(name: string, help: string, read: () => number): Family {
  return family(name, help, "gauge", () => [{ value: read(), labels: {} }]);
}

/** A counter, or a gauge, with one label. */
export function labelled(
  name: string,
  help: string,
  label: string,
  read: () => Labelled,
  type: "counter" | "gauge" = "counter",
): Family {
  return family(name, help, type, () => {
    const samples: Sample[] = [];
    for (const [value, count] of read()) samples.push({ value: count, labels: { [label]: value } });
    return samples;
  });
}

/** A counter, or a gauge, with several labels. */
export function samples(
  name: string,
  help: string,
  read: () => readonly Sample[],
  type: "counter" | "gauge" = "counter",
): Family {
  return family(name, help, type, read);
}

/** Event counts by label set; callers must always list the labels in the same order. */
export class Counts<Label extends string> {
  readonly #samples = new Map<string, { value: number; readonly labels: Sample["labels"] }>();

  /** Adds `times` to the count for `labels`. */
  add(labels: Readonly<Record<Label, string | number>>, times = 1): void {
    const key = JSON.stringify(Object.values(labels));
    const sample = this.#samples.get(key);
    if (sample === undefined) this.#samples.set(key, { value: times, labels });
    else sample.value += times;
  }

  /** One sample per label set. */
  get samples(): readonly Sample[] {
    return [...this.#samples.values()];
  }
}

/** A process-wide gauge, not summed across workers. */
export function processGauge(name: string, help: string, read: () => number): Family {
  return family(name, help, "gauge", () => [{ value: read(), labels: {} }], "first");
}

/** An info gauge: the value is always 1 and the labels carry the data. */
export function info(name: string, help: string, labels: Record<string, string>): Family {
  return family(name, help, "gauge", () => [{ value: 1, labels }], "first");
}

/** Builds a histogram metric family; `parts` pairs each label set with its `Histogram`. */
export function histogram(
  name: string,
  help: string,
  parts: readonly (readonly [Record<string, string>, Histogram])[],
): Family {
  return family(
    name,
    help,
    "histogram",
    () => parts.flatMap(([labels, series]) => histogramSamples(name, labels, series)),
  );
}

function histogramSamples(
  name: string,
  labels: Record<string, string>,
  series: Histogram,
): Sample[] {
  const values: Sample[] = [];
  let count = 0;
  series.bounds.forEach((bound, index) => {
    count += series.counts[index]!;
    values.push({ value: count, labels: { ...labels, le: bound }, metricName: `${name}_bucket` });
  });
  count += series.counts[series.bounds.length]!;
  values.push({ value: count, labels: { ...labels, le: "+Inf" }, metricName: `${name}_bucket` });
  values.push({ value: series.sum, labels, metricName: `${name}_sum` });
  values.push({ value: count, labels, metricName: `${name}_count` });
  return values;
}

function family(
  name: string,
  help: string,
  type: FamilySnapshot["type"],
  read: () => readonly Sample[],
  aggregator: Aggregator = "sum",
): Family {
  return { name, get: () => ({ name, help, type, values: read(), aggregator }) };
}
