// The conditions under which programs are rehearsed.

import type { DelayRelay } from "../support/delay_relay.ts";
import { sleep } from "../support/poll.ts";
import type { Application, Build, Runtime } from "./build.ts";
import type { Server } from "./server.ts";

/** What a condition acts on. */
export interface Parts {
  readonly build: Build;
  readonly server: Server;
  readonly application: Application;
  readonly relay: DelayRelay;
}

export interface Condition {
  readonly runtime: Runtime;
  /** Set if the client connects through the relay. */
  readonly roundTripMs?: number;
  /** Whether the server is in a container, with data that the release has written there. */
  readonly isUpgrade?: true;
  /** The lease of the programs' locks, if no holder can renew one for a while. */
  readonly lockLeaseMs?: number;
  /** Runs the round that is counted. Resolves to its round trips in sequence, if they are known. */
  run(parts: Parts): Promise<number | void>;
}

const SLOW_LINK = { bitsPerSecond: 2_000_000, durationMs: 10_000 };

export const CONDITIONS: Readonly<Record<string, Condition>> = {
  "distance": {
    runtime: "node",
    roundTripMs: 10,
    async run({ application, relay }) {
      const before = relay.counts().roundTrips;
      await application.ask("run");
      return relay.counts().roundTrips - before;
    },
  },
  "busy client": {
    runtime: "node",
    async run({ application }) {
      await application.ask("runBusy");
      // A response waits for the end of a pause, so each pause is a round trip.
      return (await application.ask("outcome")).pauses;
    },
  },
  "slowed link": {
    runtime: "node",
    roundTripMs: 40,
    async run({ application, relay }) {
      await application.ask("followPhotos", 12);
      await application.ask("runUntilWork");
      relay.limit(SLOW_LINK.bitsPerSecond);
      await application.ask("flood", 4);
      await application.ask("runDisturbed");
      await sleep(SLOW_LINK.durationMs);
      relay.limit(Infinity);
      await application.ask("runToEnd");
    },
  },
  "restart": {
    runtime: "deno",
    lockLeaseMs: 60_000,
    async run({ application, server, build }) {
      await application.ask("runUntilWork");
      await server.stop();
      await application.ask("runDisturbed");
      await server.start(build);
      await application.ask("runToEnd");
    },
  },
  "upgrade": {
    runtime: "deno",
    isUpgrade: true,
    run: ({ application }) => application.ask("run"),
  },
};
