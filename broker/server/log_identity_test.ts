// Which of a client's saved offsets are still valid in a log.

import { assertEquals } from "@std/assert";
import { LogIdentity } from "./log_identity.ts";

Deno.test("an offset saved in an old generation is resumable up to that generation's end", () => {
  const history = [{ generation: 2, start: 3 }, { generation: 5, start: 8 }];
  const identity = new LogIdentity({ incarnation: 7 }, { history, latest: history[1] });
  const ends = { "7.5.8": -1, "7": -1, "7.2.3": 8, "7.4.6": 6, "7.1.0": 3, "9.5.8": 0, "7.x": 0 };
  const offsets = Array.from({ length: 20 }, (_, offset) => BigInt(offset));
  for (const [id, end] of Object.entries(ends)) {
    assertEquals(offsets.findIndex((offset) => !identity.shares(id, offset)), end, id);
  }
  assertEquals(identity.refusal("7.2.3", 8n, true), null);
});

Deno.test("a saved offset beyond a restored log's end is refused with the restore point", () => {
  const history = [{ generation: 0, start: 0 }, { generation: 1_800_000_000, start: 10 }];
  const restored = new LogIdentity({}, { history, latest: history[1] });
  const divergence = (id: string, next: bigint) => {
    const refusal = restored.refusal(id, next, true);
    return refusal?.type === "subscribe_cursor_error" ? refusal.available : refusal;
  };
  assertEquals([divergence("0", 10n), divergence("0", 11n)], [null, 10n]);
  assertEquals(divergence("0.1700000000.4", 8n), 4n, "it read the log of an earlier restore");
  assertEquals(divergence(restored.id, 50n), null);
});
