// A row that lasts: a program with its own stream or cache, which returns what it saw and when.

import type { FelixClient } from "@felix/client";
import { sleep } from "../../../support/poll.ts";
import { failure } from "../answer.ts";

/** The usual TTL, delay or retention. Every shard gets a new leader more often. */
export const LASTS_MS = 45_000;
/** A row stops watching after this time. */
export const END_MS = 90_000;
/** How often a row looks whether something has ended. */
export const LOOK_MS = 500;

/** A moment of a row, which may be a little later under maintenance. */
export interface Time {
  readonly atMs: number;
  /** The earliest right moment, if a periodic sweep may delay the undisturbed row beyond it. */
  readonly dueMs?: number;
}

export interface Row {
  /** The option or method, as in docs/reference, and after a comma what sets the row apart. */
  readonly name: string;
  readonly kind: "stream" | "cache";
  /** Members of the request that creates the stream or cache. */
  readonly fields?: object;
  run(scene: Scene): Promise<unknown>;
}

export function rowsOf(kind: Row["kind"], table: Readonly<Record<string, Row["run"]>>): Row[] {
  return Object.entries(table).map(([name, run]) => ({ name, kind, run }));
}

/** A row's two clients, and its clock. */
export function sceneOf(client: FelixClient, other: FelixClient, name: string) {
  const startMs = performance.now();
  const now = (): Time => ({ atMs: Math.round(performance.now() - startMs) });
  return {
    client,
    other,
    name,
    stream: client.stream(name),
    queue: client.queue(name),
    cache: client.cache(name),
    now,
    at: (atMs: number): Promise<void> => sleep(Math.max(0, atMs - now().atMs)),
    /** When `isDone` first holds, which is due after `LASTS_MS`. */
    async when(isDone: () => Promise<unknown>): Promise<Time | "never"> {
      for (; now().atMs < END_MS; await sleep(LOOK_MS)) {
        if (await isDone()) return { ...now(), dueMs: LASTS_MS };
      }
      return "never";
    },
  };
}

export type Scene = ReturnType<typeof sceneOf>;

/** Reads a source in the background. The returned function says whether it is still open. */
export function follow<Item>(source: AsyncIterable<Item>, each: (item: Item) => void) {
  let state = "open";
  const read = async () => {
    for await (const item of source) each(item);
    return "ended";
  };
  void read().catch(failure).then((end) => state = end);
  return () => state;
}

/** Calls `write` with 0, 1, 2 and so on until shortly before the end, and returns how often. */
export async function keepWriting(
  { at }: Scene,
  everyMs: number,
  write: (text: string) => Promise<unknown>,
): Promise<number> {
  const count = Math.floor((END_MS - 15_000) / everyMs);
  for (let index = 0; index < count; index++) {
    await at((index + 1) * everyMs);
    await write(`${index}`);
  }
  await at(END_MS);
  return count;
}

/** Compares what was received with what `keepWriting` wrote. */
export function orderOf(received: readonly unknown[], count: number): string {
  const isSame = received.length === count && received.every((text, index) => text === `${index}`);
  return isSame ? "each once, in order" : `${received.length} of ${count}: ${received}`;
}
