// The thread that simulations run in, one after the other, with its globals replaced.

import { lineWriter } from "@felix/service";
import { virtualizeGlobals } from "./globals.ts";
import type { ScenarioTask } from "./scenario.ts";
import { type Outcome, play, simulate, type Task } from "./simulation.ts";
import { type SpinWatch, watchEvents } from "./spin_watch.ts";

virtualizeGlobals();
const write = lineWriter(Deno.stdout);
const channel = self as unknown as {
  onmessage: (event: MessageEvent<{ task: Task | ScenarioTask; watch: SpinWatch }>) => void;
  postMessage: (message: Outcome | "ready" | { spinning: string }) => void;
};
channel.onmessage = async ({ data: { task, watch } }) => {
  watchEvents(watch, (spinning) => channel.postMessage({ spinning }));
  const print = (line: string) => task.output !== "none" && write(`${line}\n`);
  channel.postMessage(await ("module" in task ? play(task, print) : simulate(task, print)));
};
channel.postMessage("ready");
