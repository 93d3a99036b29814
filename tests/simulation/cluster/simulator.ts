// Runs simulations in a worker, so that the caller keeps its real clock. A seed that crashes the
// worker or spins without advancing virtual time fails, and the next seed gets a new worker.

import process from "node:process";
import type { AnyTask, Outcome } from "./simulation.ts";
import type { SpinWatch } from "./spin_watch.ts";
import { type Sample, TimeLimits } from "./time_limits.ts";

const SAMPLE_MS = 1000;

export class Simulator implements Disposable {
  #worker: Worker | null = null;

  /** Runs one task. Calls must not overlap. */
  async run(task: AnyTask): Promise<Outcome> {
    const progress = newProgress();
    const failure = Promise.withResolvers<never>();
    const limitMs = 600_000 + ("seconds" in task ? 5000 * task.seconds : 0);
    const limits = new TimeLimits(sample(progress), limitMs);
    let replay: Simulator | null = null;
    const timer = setInterval(() => {
      const now = sample(progress);
      const verdict = limits.judge(now);
      if (verdict === "exceeded") failure.reject(`the seed ran out of time at event ${now.event}`);
      if (verdict !== "suspect") {
        replay?.[Symbol.dispose]();
        replay = null;
      } else if (replay === null) {
        replay = new Simulator();
        replay.#send({ ...task, output: "none" }, { progress: newProgress(), suspect: now.event })
          .catch(failure.reject);
      }
    }, SAMPLE_MS);
    try {
      return await Promise.race([this.#send(task, { progress }), failure.promise]);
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

  #send(task: AnyTask, watch: SpinWatch): Promise<Outcome> {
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

function sample(progress: Int32Array): Sample {
  const { user, system } = process.cpuUsage();
  const event = Atomics.load(progress, 0);
  return { realMs: performance.now(), cpuMs: (user + system) / 1000, event };
}
