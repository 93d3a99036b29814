// Test vectors parsed from spec/replication.md §21, on which the published codecs agree.

import { REPOSITORY_ROOT } from "../../../../tests/support/repository.ts";
import { ByteWriter } from "@felix/wire";
import type { PayloadRun } from "../payloads.ts";

export interface Vector {
  readonly kind: number;
  readonly what: string;
  readonly frame: Uint8Array<ArrayBuffer>;
}

const spec = await Deno.readTextFile(new URL("spec/replication.md", REPOSITORY_ROOT));
const ROW = /^\| (\d+) \| (.+) \| `([0-9a-f]+)` \|$/gm;

/** Encodes payloads in the layout of a forwarded publish. */
export function payloadRunOf(payloads: readonly Uint8Array[]): PayloadRun {
  const out = new ByteWriter();
  for (const payload of payloads) {
    out.u32(payload.length);
    out.bytes(payload);
  }
  return { count: payloads.length, parts: [out.take()] };
}

/** All rows, except those for kinds, errors and marks that exist only in the 0.7 preview. */
export const VECTORS: readonly Vector[] = [...spec.matchAll(ROW)]
  .map(([, kind, what, hex]) => ({
    kind: Number(kind),
    what: what!,
    frame: Uint8Array.from(hex!.match(/../g)!, (byte) => parseInt(byte, 16)),
  }))
  .filter(({ what }) => !what.endsWith("*(0.7 preview)*"));

/** Returns the frame of the test vector named `what`. */
export function vector(what: string): Uint8Array<ArrayBuffer> {
  const found = VECTORS.filter((vector) => vector.what === what);
  if (found.length !== 1) throw new TypeError(`${found.length} vectors are called ${what}`);
  return found[0]!.frame.slice();
}
