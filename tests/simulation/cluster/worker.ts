// The thread that simulations run in, one after the other, with its globals replaced.

import { lineWriter } from "@felix/service";
import { virtualizeGlobals } from "./globals.ts";
import { type AnyTask, type Outcome, play, simulate } from "./simulation.ts";
import { type SpinWatch, watchEvents } from "./spin_watch.ts";

virtualizeGlobals();
const write = lineWriter(Deno.stdout);
const channel = self as unknown as {
  onmessage: (event: MessageEvent<{ task: AnyTask; watch: SpinWatch }>) => void;
  postMessage: (message: Outcome | "ready" | { spinning: string }) => void;
};
channel.onmessage = async ({ data: { task, watch } }) => {
  watchEvents(watch, (spinning) => channel.postMessage({ spinning }));
  const print = (line: string) => task.output !== "none" && write(`${line}\n`);
  channel.postMessage(await ("faults" in task ? simulate(task, print) : play(task, print)));
};
channel.postMessage("ready");
