// The files of tests/vectors/ that conformance tests use. They are imported rather than read,
// because imports need no read permission.

import captured from "../vectors/captured_client_0_6_2.json" with { type: "json" };
import captured08 from "../vectors/captured_client_0_8_1.json" with { type: "json" };
import routing from "../vectors/routing_v1.json" with { type: "json" };
import wire from "../vectors/wire_v1.json" with { type: "json" };
import malformed from "../vectors/wire_v1_malformed.json" with { type: "json" };

const FILES = {
  "captured_client_0_6_2.json": captured as unknown,
  "captured_client_0_8_1.json": captured08 as unknown,
  "routing_v1.json": routing as unknown,
  "wire_v1.json": wire as unknown,
  "wire_v1_malformed.json": malformed as unknown,
};

/** A copy of the vectors in a file. */
export function vectors<Vector>(file: keyof typeof FILES): Vector[] {
  return structuredClone(FILES[file]) as Vector[];
}
