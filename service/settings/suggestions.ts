// Warns about `FELIX_*` variables that nothing reads, and suggests the intended name. Order of
// suggestions (spec/operations.md §2.1): known names that contain the written segments in order (a
// segment was left out), then names within edit distance 2. If none is close, none is suggested.

import type { Logger } from "../log/logger.ts";
import { KNOWN_NAMES } from "./known_names.ts";

const MAX_SUGGESTIONS = 3;
const MAX_DISTANCE = 2;

/** A variable that nothing reads. */
export interface UnknownVariable {
  /** The variable's name as it appears in the environment. */
  readonly name: string;
  /** Similar known names, best first; may be empty. */
  readonly didYouMean: readonly string[];
}

/** The `FELIX_*` variables of `env` that are set and that no Felix process reads, sorted. */
export function unknownVariables(env: Readonly<Record<string, string>>): UnknownVariable[] {
  const names = Object.keys(env).filter((name) => name.startsWith("FELIX_"));
  // Ignore the variables that Kubernetes injects for the services of the namespace.
  const services = names.filter((name) => name.endsWith("_SERVICE_HOST"))
    .map((name) => name.slice(0, -"SERVICE_HOST".length));
  const isOfService = (name: string) =>
    services.some((service) =>
      name.startsWith(service) && /^(SERVICE_|PORT$|PORT_)/.test(name.slice(service.length))
    );
  const unknown = names.filter((name) =>
    env[name] !== "" && !KNOWN_NAMES.has(name) && !isOfService(name)
  );
  return unknown.sort().map((name) => ({ name, didYouMean: suggest(name, KNOWN_NAMES) }));
}

/** Logs one warning per unknown variable. */
export function logUnknownVariables(unknown: readonly UnknownVariable[], log: Logger): void {
  for (const { name, didYouMean } of unknown) {
    log.warn("environment variable is set and nothing reads it", {
      name,
      did_you_mean: didYouMean,
    });
  }
}

/** Up to three names from `known` that are similar to `name`, best first. */
export function suggest(name: string, known: Iterable<string>): string[] {
  const segments = name.split("_");
  const bySegments: string[] = [];
  const byDistance: { candidate: string; distance: number }[] = [];
  for (const candidate of known) {
    if (containsInOrder(candidate.split("_"), segments)) bySegments.push(candidate);
    else {
      const distance = editDistance(name, candidate, MAX_DISTANCE);
      if (distance <= MAX_DISTANCE) byDistance.push({ candidate, distance });
    }
  }
  bySegments.sort((a, b) => a.length - b.length || compare(a, b));
  byDistance.sort((a, b) => a.distance - b.distance || compare(a.candidate, b.candidate));
  return [...bySegments, ...byDistance.map((entry) => entry.candidate)].slice(0, MAX_SUGGESTIONS);
}

function containsInOrder(candidate: readonly string[], segments: readonly string[]): boolean {
  let at = 0;
  for (const part of candidate) if (part === segments[at]) at++;
  // Require more than one segment, because `FELIX` alone matches every name.
  return at === segments.length && segments.length > 1;
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Levenshtein distance of two names. A distance above `limit` may be reported as `limit + 1`. */
export function editDistance(a: string, b: string, limit: number): number {
  if (Math.abs(a.length - b.length) > limit) return limit + 1;
  let previous = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const substitution = previous[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      row.push(Math.min(substitution, previous[j]! + 1, row[j - 1]! + 1));
    }
    if (Math.min(...row) > limit) return limit + 1;
    previous = row;
  }
  return previous[b.length]!;
}
