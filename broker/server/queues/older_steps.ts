// Rewrites stored steps for a worker before 0.7.0, which knows no marks and would take base64 for
// a step's bytes (spec/jobs.md §8). Rule: it gets what it would have stored itself, or nothing.

import { DENO_FEATURE_RAW_PUTS } from "@felix/wire/internal";
import type { JournalCall } from "../request_types.ts";

const NEWLINE = 10;
/** The fewest characters that one byte takes as a member of an object, as in `"0":0,`. */
const MIN_MEMBER_LENGTH = 6;
const decoder = new TextDecoder();
const encoder = new TextEncoder();

/** Marks have no feature bit, but came in the same release as this one. */
export function readsMarks({ client }: JournalCall): boolean {
  return (client.privateFeatures & DENO_FEATURE_RAW_PUTS) !== 0;
}

/** `steps` with their bytes as JSON objects; `null` if that makes them exceed `maxBytes`. */
export function forOlderWorker(
  steps: readonly Uint8Array[],
  maxBytes: number,
): Uint8Array[] | null {
  let spareBytes = maxBytes - steps.reduce((sum, { length }) => sum + length, 0);
  const rewritten: Uint8Array[] = [];
  for (const step of steps) {
    const older = rewrite(step, step.length + spareBytes);
    if (older === null) return null;
    spareBytes -= older.length - step.length;
    rewritten.push(older);
  }
  return rewritten;
}

function rewrite(step: Uint8Array, maxBytes: number): Uint8Array | null {
  try {
    const end = step.indexOf(NEWLINE);
    const { marks = [], ...head } = JSON.parse(decoder.decode(step.subarray(0, end)));
    const ofBytes = (marks as string[][]).filter(([type]) => type === "bytes");
    if (ofBytes.length === 0) return step;
    const root = { value: JSON.parse(decoder.decode(step.subarray(end + 1))) };
    let members = 0;
    for (const [, ...path] of ofBytes) {
      let holder: object = root;
      let name = "value";
      for (const next of path) {
        if (!Object.hasOwn(holder, name)) return step;
        holder = Reflect.get(holder, name);
        name = next;
      }
      const bytes = Uint8Array.fromBase64(Reflect.get(holder, name));
      members += bytes.length;
      if (members * MIN_MEMBER_LENGTH > maxBytes) return null;
      Reflect.set(holder, name, bytes);
    }
    const older = encoder.encode(`${JSON.stringify(head)}\n${JSON.stringify(root.value)}`);
    return older.length > maxBytes ? null : older;
  } catch {
    // The entry is of another client or codec, which may store anything.
    return step;
  }
}
