// The thread that simulations run in, one after the other, with its globals replaced.

import { lineWriter } from "@felix/service";
import { virtualizeGlobals } from "./globals.ts";
import type { ScenarioTask } from "./scenario.ts";
import { type Outcome, play, simulate, type Task } from "./simulation.ts";

virtualizeGlobals();
const write = lineWriter(Deno.stdout);
const channel = self as unknown as {
  onmessage: (event: MessageEvent<Task | ScenarioTask>) => void;
  postMessage: (message: Outcome | "ready") => void;
};
channel.onmessage = async ({ data: task }) => {
  const print = (line: string) => task.output !== "none" && write(`${line}\n`);
  channel.postMessage(await ("module" in task ? play(task, print) : simulate(task, print)));
};
channel.postMessage("ready");
