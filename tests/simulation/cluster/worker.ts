// The thread that simulations run in, one after the other, with its globals replaced.

import { lineWriter } from "@felix/service";
import { virtualizeGlobals } from "./globals.ts";
import { type Outcome, simulate, type Task } from "./simulation.ts";

virtualizeGlobals();
const write = lineWriter(Deno.stdout);
const channel = self as unknown as {
  onmessage: (event: MessageEvent<Task>) => void;
  postMessage: (message: Outcome | "ready") => void;
};
channel.onmessage = async ({ data: task }) => {
  const print = (line: string) => task.output !== "none" && write(`${line}\n`);
  channel.postMessage(await simulate(task, print));
};
channel.postMessage("ready");
