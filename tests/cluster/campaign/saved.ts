// Saves the history of a failed campaign.

import { lineOf } from "../../history/text.ts";
import type { Campaign } from "./campaign.ts";

/** Writes the history to the directory the command was run from; returns the file name. */
export async function saveHistory({ options, history }: Campaign): Promise<string> {
  const path = `history-${options.nemesis}-${options.seed}.jsonl`;
  const lines = history.values().map((entry) => `${lineOf(entry)}\n`);
  await using file = await Deno.open(path, { write: true, create: true, truncate: true });
  const encoder = new TextEncoder();
  for (const line of lines) await file.write(encoder.encode(line));
  return path;
}
