// Validates a broker's location, labels and capacity (spec/controlplane.md §2.2). The registration
// route validates addresses.

import type { NodeSpec } from "../model/records.ts";
import { CommandRefused } from "./command_refused.ts";

const MAX_LENGTH = 253;

/** Checks a broker's location, labels and capacity. @throws {CommandRefused} `conflict` */
export function checkNodeSpec({ region, zone, labels, capacity }: NodeSpec): void {
  const { max_shards, weight } = capacity;
  const faults = [
    isText(region) ? null : "its region is blank",
    zone === undefined || isText(zone) ? null : "its zone is blank",
    Object.entries(labels).every(([key, value]) => isText(key) && value.length <= MAX_LENGTH)
      ? null
      : "a label is blank or too long",
    max_shards === null || isCount(max_shards, 1) ? null : "`max_shards` is less than 1",
    isCount(weight, 0) ? null : "`weight` is less than 0",
  ].filter((fault) => fault !== null);
  if (faults.length > 0) throw new CommandRefused("conflict", `the node: ${faults.join(", ")}`);
}

function isText(text: string): boolean {
  return text.trim() !== "" && text.length <= MAX_LENGTH;
}

function isCount(number: number, least: number): boolean {
  return Number.isSafeInteger(number) && number >= least;
}
