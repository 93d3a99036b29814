// One command of the backup model. Rule: it yields before every operation for a seeded number of
// microtasks, so commands overlap in an order that the seed alone decides.

import type { Random } from "../../../tests/simulation/random.ts";

export class Process {
  isKilled = false;
  /** Whether the cluster has become unreachable for this command. */
  isCutOff = false;
  /** Releases the locks that it holds. */
  readonly locks = new Set<() => void>();
  readonly #random: Random;
  readonly #slowness: number;

  constructor(random: Random) {
    this.#random = random;
    this.#slowness = random.pick([2, 2, 10, 60]);
  }

  /** Lets other commands run, then does `work`. Never resolves once the process is killed. */
  async step<Result = void>(work?: () => Result): Promise<Result> {
    await microtasks(this.#random.below(this.#slowness));
    if (this.isKilled) await new Promise(() => {});
    return work?.() as Result;
  }

  kill(): void {
    this.isKilled = true;
    for (const release of this.locks) release();
  }
}

export async function microtasks(count: number): Promise<void> {
  for (let left = count; left > 0; left--) await null;
}
