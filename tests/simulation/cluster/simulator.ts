// Runs simulations in a worker, so that the caller keeps its real clock. A seed that crashes the
// worker or spins without advancing virtual time fails, and the next seed gets a new worker.

import { within } from "../../support/poll.ts";
import type { ScenarioTask } from "./scenario.ts";
import type { Outcome, Task } from "./simulation.ts";

/** One worker. */
export class Simulator implements Disposable {
  #worker: Worker | null = null;

  /** Runs one task; call it again only when it has resolved. */
  async run(task: Task | ScenarioTask): Promise<Outcome> {
    const { promise, resolve, reject } = Promise.withResolvers<Outcome>();
    this.#worker?.postMessage(task);
    const url = new URL("./worker.ts", import.meta.url);
    const worker = this.#worker ??= new Worker(url, { type: "module" });
    worker.onmessage = ({ data }) => data === "ready" ? worker.postMessage(task) : resolve(data);
    worker.onerror = (event) => {
      event.preventDefault();
      reject(`${event.message} at ${event.filename}:${event.lineno}`);
    };
    try {
      const limitMs = 600_000 + ("seconds" in task ? 5000 * task.seconds : 0);
      return await within(promise, "in real time, the seed", limitMs);
    } catch (error) {
      this[Symbol.dispose]();
      return { timeline: [], violations: [`${error}`], simulatedMs: 0, operations: 0, digest: "" };
    }
  }

  [Symbol.dispose](): void {
    this.#worker?.terminate();
    this.#worker = null;
  }
}
