// Describes backups for people and for scripts. Pure.

import { size } from "../output/text.ts";
import { visible } from "../output/visible_text.ts";
import { piecesOf } from "./manifest.ts";
import type { Manifest, Piece } from "./manifest.ts";
import type { Progress } from "./progress.ts";
import type { Pruned } from "./prune.ts";
import { listed } from "./restore_plan.ts";

/** A backup in JSON output. */
export interface Summary extends Pick<Manifest, "started_at" | "outdated" | "skewed" | "quick"> {
  readonly backup: number;
  readonly streams: number;
  readonly caches: number;
  readonly bytes: number;
}

export function bytesOf(pieces: readonly Piece[]): number {
  return pieces.reduce((sum, { bytes }) => sum + bytes, 0);
}

export function summaryOf(manifest: Manifest): Summary {
  const { number, started_at, metadata, shards, outdated, skewed, quick } = manifest;
  const streams = metadata.streams.length;
  const caches = metadata.caches.length;
  const bytes = bytesOf(piecesOf(shards));
  const marks = { ...skewed && { skewed }, ...quick && { quick } };
  return { backup: number, started_at, streams, caches, bytes, outdated, ...marks };
}

export function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}

export function describe(manifest: Manifest): string {
  const { backup, started_at, streams, caches, bytes } = summaryOf(manifest);
  return `backup ${backup} of ${started_at} ` +
    `(${count(streams, "stream")}, ${count(caches, "cache")}, ${size(bytes)})`;
}

/** Continues the sentence "backup N …" for one that does not end at one moment. */
export function skewOf(shards: readonly string[]): string {
  return `is not of one moment: ${listed(shards)} may end earlier or later than the other shards`;
}

/** A line that says that a backup is not of one moment; empty if it is. */
export function skewLine({ number, skewed }: Manifest): string {
  return skewed === undefined ? "" : `Backup ${number} ${visible(skewOf(skewed))}.\n`;
}

export function retainedLines({ retained }: Pruned): string {
  return retained.map(({ backup, reason }) => `Backup ${backup} ${visible(reason)}.\n`).join("");
}

/** What `create` prints for a new backup, as JSON and as text. */
export function written(manifest: Manifest, progress: Progress, pruned: Pruned): [object, string] {
  return [
    { ...summaryOf(manifest), copied_bytes: progress.bytes, retained: pruned.retained },
    `Wrote ${describe(manifest)}; copied ${progress.summary}.\n` + skewLine(manifest) +
    retainedLines(pruned),
  ];
}
