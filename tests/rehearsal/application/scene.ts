// What a rehearsed program is given. This folder is bundled with each release's client and runs in
// Deno and in Node, so it imports only the client's entry points and what both runtimes have.

import type { FelixClient } from "@felix/client";

export interface Scene {
  readonly client: FelixClient;
  /** The lease of a lock, if the condition needs a longer one than the programs' own. */
  readonly lockLeaseMs: number | null;
  /** Runs `count` calls at once, and counts those that fail. */
  calls(count: number, call: (n: number) => Promise<unknown>): Promise<void>;
  /**
   * The application's own work, which should happen once for each `id` in a round. A disturbance
   * begins at the first work of a round, and that work lasts until the disturbance is over.
   */
  work(id: string | number): Promise<void>;
  /** Has another instance of the application run `start` when this one's link turns slow. */
  standby(start: (client: FelixClient) => unknown): void;
}

/** One round of a program's use. `id` is new each time, for keys that must be fresh. */
export type Round = (id: string) => Promise<void>;

export interface Program {
  start(scene: Scene): Round | Promise<Round>;
}

/** The option of a handle that creates its stream, cache or queue. */
export const CREATE = { create: true } as const;
