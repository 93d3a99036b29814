// Runs simulations in a worker, so that the caller keeps its real clock. A seed that crashes the
// worker or spins without advancing virtual time fails, and the next seed gets a new worker.

import { within } from "../../support/poll.ts";
import type { ScenarioTask } from "./scenario.ts";
import type { Outcome, Task } from "./simulation.ts";
import type { SpinWatch } from "./spin_watch.ts";

/**
 * If one simulated event takes this much real time, the seed is replayed to tell an endless loop
 * from a busy machine.
 */
const SUSPECT_MS = 2000;

export class Simulator implements Disposable {
  #worker: Worker | null = null;

  /** Runs one task. Calls must not overlap. */
  async run(task: Task | ScenarioTask): Promise<Outcome> {
    const progress = newProgress();
    const failure = Promise.withResolvers<never>();
    let replay: Simulator | null = null;
    let lastEvent = 0;
    const timer = setInterval(() => {
      const event = Atomics.load(progress, 0);
      if (event !== lastEvent) {
        replay?.[Symbol.dispose]();
        [replay, lastEvent] = [null, event];
      } else if (event > 0 && replay === null) {
        replay = new Simulator();
        replay.#send({ ...task, output: "none" }, { progress: newProgress(), suspect: event })
          .catch(failure.reject);
      }
    }, SUSPECT_MS);
    try {
      const limitMs = 600_000 + ("seconds" in task ? 5000 * task.seconds : 0);
      const outcome = Promise.race([this.#send(task, { progress }), failure.promise]);
      return await within(outcome, "in real time, the seed", limitMs);
    } catch (error) {
      this[Symbol.dispose]();
      return { timeline: [], violations: [`${error}`], simulatedMs: 0, operations: 0, digest: "" };
    } finally {
      clearInterval(timer);
      (replay as Simulator | null)?.[Symbol.dispose]();
    }
  }

  [Symbol.dispose](): void {
    this.#worker?.terminate();
    this.#worker = null;
  }

  #send(task: Task | ScenarioTask, watch: SpinWatch): Promise<Outcome> {
    const { promise, resolve, reject } = Promise.withResolvers<Outcome>();
    this.#worker?.postMessage({ task, watch });
    const url = new URL("./worker.ts", import.meta.url);
    const worker = this.#worker ??= new Worker(url, { type: "module" });
    worker.onmessage = ({ data }) => {
      if (data === "ready") worker.postMessage({ task, watch });
      else if ("spinning" in data) reject(`a process spins without yielding:\n${data.spinning}`);
      else resolve(data);
    };
    worker.onerror = (event) => {
      event.preventDefault();
      reject(`${event.message} at ${event.filename}:${event.lineno}`);
    };
    return promise;
  }
}

function newProgress(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(4));
}
