// Which remembered offsets still belong to a log.

import { assertEquals } from "@std/assert";
import { LogIdentity } from "./log_identity.ts";

Deno.test("a log shares the records of an earlier generation up to where the next began", () => {
  const history = [{ generation: 2, start: 3 }, { generation: 5, start: 8 }];
  const identity = new LogIdentity(7, { history, latest: history[1] });
  const ends = { "7.5.8": -1, "7": -1, "7.2.3": 8, "7.4.6": 6, "7.1.0": 3, "9.5.8": 0, "7.x": 0 };
  const offsets = Array.from({ length: 20 }, (_, offset) => BigInt(offset));
  for (const [id, end] of Object.entries(ends)) {
    assertEquals(offsets.findIndex((offset) => !identity.shares(id, offset)), end, id);
  }
  assertEquals(identity.refusal("7.2.3", 8n, true), null);
});
