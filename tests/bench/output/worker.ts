// The worker process of `deno task bench output`. Its argument is a `WorkerTask` as JSON. It
// answers each line `{ "jobs": N }` once it has finished N jobs in all, and ends with its stdin.

import { connect, type ConnectOptions, type HandlerJob } from "@felix/client";
import { poll } from "../../support/poll.ts";
import { linesOf, sendLine } from "../worker.ts";

export interface WorkerTask {
  readonly options: ConnectOptions;
  readonly queue: string;
  readonly concurrency: number;
  /** `tokens` writes output; the others do nothing, without or with `onEnd`. */
  readonly kind: "tokens" | "plain" | "on-end";
}

/** The data of a job that writes output. */
export interface Answer {
  readonly tokens: number;
  readonly everyMs: number;
}

/** A chunk: its index, and the Unix time at which it was written. */
export type Token = readonly [index: number, writtenMs: number];

/** Writes each token when it is due. After a late timer it catches up, so the rate stays. */
function answer({ data: { tokens, everyMs }, output }: HandlerJob<Answer>): Promise<void> {
  const startMs = performance.now();
  let written = 0;
  return new Promise((resolve) => {
    const timer = setInterval(() => {
      const due = Math.min(tokens, Math.floor((performance.now() - startMs) / everyMs));
      while (written < due) output.write([written++, Date.now()] satisfies Token);
      if (written < tokens) return;
      clearInterval(timer);
      resolve();
    }, everyMs);
  });
}

const { options, queue: name, concurrency, kind }: WorkerTask = JSON.parse(Deno.args[0]!);
const queue = (await connect(options)).queue<Answer>(name);
let finished = 0;
const count = (): void => {
  finished++;
};
if (kind === "tokens") queue.work((job) => answer(job).then(count), { concurrency });
else if (kind === "plain") queue.work(count, { concurrency });
else queue.work(() => {}, { concurrency, onEnd: count });

for await (const line of linesOf(Deno.stdin.readable)) {
  const { jobs }: { jobs: number } = JSON.parse(line);
  await poll(() => finished >= jobs, { what: `${jobs} jobs`, everyMs: 20, deadlineMs: 300_000 });
  sendLine({ finished });
}
Deno.exit(0);
