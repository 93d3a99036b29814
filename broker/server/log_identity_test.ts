// What readers of an earlier log are told (spec/wire.md §4.5).

import { assertEquals } from "@std/assert";
import { LogIdentity } from "./log_identity.ts";

Deno.test("a reader that went past the end of a restored log is told where it diverges", () => {
  const history = [{ generation: 0, start: 0 }, { generation: 1_800_000_000, start: 10 }];
  const restored = new LogIdentity(undefined, { history, latest: history[1] });
  const divergence = (id: string, next: bigint) => {
    const refusal = restored.refusal(id, next, true);
    return refusal?.type === "subscribe_cursor_error" ? refusal.available : refusal;
  };
  assertEquals([divergence("0", 10n), divergence("0", 11n)], [null, 10n]);
  assertEquals(divergence("0.1700000000.4", 8n), 4n, "it read the log of an earlier restore");
  assertEquals(divergence(restored.id, 50n), null);
});
