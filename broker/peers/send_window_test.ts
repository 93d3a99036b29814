// The window for a peer's records: its size, the order of waiting batches, and its bound.

import { assertEquals } from "@std/assert";
import { SendWindow } from "./send_window.ts";

Deno.test("the window follows the link's rate, and light traffic does not shrink it", () => {
  const window = new SendWindow();
  window.measured(1_000_000, 1, 0);
  assertEquals(window.batchBytes, 4_000_000);
  window.measured(40_000, 0, 0);
  assertEquals(window.batchBytes, 4_000_000);
  window.measured(4_000_000, 4000, 0);
  assertEquals(window.batchBytes, 250_000);
});

Deno.test("new writes take turns with a catch-up, whose excess is shed", () => {
  const [window, bytes, events] = [new SendWindow(), 16 * 2 ** 20, [] as string[]];
  window.sentBytes = bytes;
  assertEquals([window.admits(100, false), window.admits(100, true)], [true, false]);
  for (const name of ["old 1", "old 2", "old 3", "new 1", "new 2"]) {
    const send = () => {
      window.sentBytes += bytes;
      events.push(name);
    };
    const shed = () => events.push(`shed ${name}`);
    window.hold({ bytes, sinceMs: 0, send, shed }, name.startsWith("old"));
  }
  for (let turn = 0; turn < 3; turn++) window.arrived(window.sentBytes);
  window.shed();
  assertEquals(events, ["shed old 3", "new 1", "old 1", "new 2", "shed old 2"]);
});
