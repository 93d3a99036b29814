// The frames of spec/replication.md §21, read from there: what the published codecs agreed on.

import { REPOSITORY_ROOT } from "../../../../tests/support/repository.ts";
import { ByteWriter } from "@felix/wire";
import type { PayloadRun } from "../payloads.ts";

/** A row of the table. */
export interface Vector {
  readonly kind: number;
  /** What it is, in words. */
  readonly what: string;
  readonly frame: Uint8Array<ArrayBuffer>;
}

const spec = await Deno.readTextFile(new URL("spec/replication.md", REPOSITORY_ROOT));
const ROW = /^\| (\d+) \| (.+) \| `([0-9a-f]+)` \|$/gm;

/** Payloads as a forwarded publish has them. */
export function payloadRunOf(payloads: readonly Uint8Array[]): PayloadRun {
  const out = new ByteWriter();
  for (const payload of payloads) {
    out.u32(payload.length);
    out.bytes(payload);
  }
  return { count: payloads.length, parts: [out.take()] };
}

/** Every row but those of kinds, errors and marks that only the 0.7 preview has. */
export const VECTORS: readonly Vector[] = [...spec.matchAll(ROW)]
  .map(([, kind, what, hex]) => ({
    kind: Number(kind),
    what: what!,
    frame: Uint8Array.from(hex!.match(/../g)!, (byte) => parseInt(byte, 16)),
  }))
  .filter(({ what }) => !what.endsWith("*(0.7 preview)*"));

/** The frame of the row that is called `what`. */
export function vector(what: string): Uint8Array<ArrayBuffer> {
  const found = VECTORS.filter((vector) => vector.what === what);
  if (found.length !== 1) throw new TypeError(`${found.length} vectors are called ${what}`);
  return found[0]!.frame.slice();
}
