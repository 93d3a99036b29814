// The application's side of a rehearsal: it runs one program at a time, and counts what only a
// client can see. Each public method is a command of the harness.

import { connect, type FelixClient } from "@felix/client";
import { EventEmitter, once } from "node:events";
import { BURSTS } from "./bursts.ts";
import { PROGRAMS } from "./programs.ts";
import { CREATE, type Round } from "./scene.ts";

const MEGABYTE = new Uint8Array(1_000_000);
const PAUSE_MS = 300;

/** What the application has counted in a round. */
export interface Outcome {
  failed: number;
  repeated: number;
  /** The most pauses of the event loop that one call took. */
  pauses: number;
  /** The most connections that were open at once. */
  connections: number;
  /** The first failure. */
  error?: string;
}

export class Commands {
  readonly #credentials: string;
  readonly #events = new EventEmitter();
  readonly #worked = new Set<string | number>();
  #outcome: Outcome = { failed: 0, repeated: 0, pauses: 0, connections: 0 };
  #pauses = 0;
  #client!: FelixClient;
  /** A second instance of the application, beside the broker. */
  #near: FelixClient | undefined;
  #standby: ((client: FelixClient) => unknown) | undefined;
  #round!: Round;
  #running: Promise<void> | undefined;
  #disturbance: { begun: Promise<unknown>; over: Promise<unknown> } | undefined;

  constructor(credentials: string) {
    this.#credentials = credentials;
  }

  /** Connects, through `relay` if there is one, and runs a round that is not counted. */
  async open(name: string, relay: string | null, lockLeaseMs: number | null): Promise<void> {
    const route = relay !== null && { addresses: relay, mapAddress: () => relay };
    const client = this.#client = await connect({ credentials: this.#credentials, ...route });
    this.#standby = this.#disturbance = undefined;
    this.#round = await (PROGRAMS[name] ?? BURSTS[name]!).start({
      client,
      lockLeaseMs,
      calls: (count, call) => this.#calls(count, call),
      work: (id) => this.#work(id),
      standby: (start) => this.#standby = start,
    });
    await this.run();
  }

  async run(): Promise<void> {
    this.#outcome = { failed: 0, repeated: 0, pauses: 0, connections: 0 };
    this.#worked.clear();
    await this.#round(crypto.randomUUID()).catch((error) => this.#failed(error));
  }

  /** Runs a round while the event loop is blocked in every turn, without using a core. */
  async runBusy(): Promise<void> {
    const cell = new Int32Array(new SharedArrayBuffer(4));
    const timer = setInterval(() => {
      this.#pauses++;
      Atomics.wait(cell, 0, 0, PAUSE_MS);
    }, 1);
    await this.run();
    clearInterval(timer);
  }

  /** Runs a round up to its first work, where a disturbance is to begin. */
  async runUntilWork(): Promise<void> {
    this.#disturbance = { begun: once(this.#events, "begun"), over: once(this.#events, "over") };
    const reached = once(this.#events, "work");
    this.#running = this.run();
    await Promise.race([reached, this.#running]);
  }

  runDisturbed(): void {
    this.#events.emit("begun");
  }

  async runToEnd(): Promise<void> {
    this.#events.emit("over");
    await this.#running;
  }

  /** Follows a stream of photos beside the program, and receives that many megabytes. */
  async followPhotos(count: number): Promise<void> {
    this.#near = await connect({ credentials: this.#credentials });
    const photos = await this.#client.stream("photos", CREATE).subscribe();
    await this.#publishPhotos(count);
    for (let n = 0; n < count; n++) await photos.next();
    photos.readable().pipeTo(new WritableStream()).catch(() => {});
  }

  /** Publishes that many megabytes of photos, and starts the program's standby. */
  async flood(count: number): Promise<void> {
    await this.#publishPhotos(count);
    this.#standby?.(this.#near!);
  }

  /** Stores the pages of a large site, whose keys take about 110 MiB, or as many as fit. */
  async fill(): Promise<void> {
    const pages = this.#client.cache("pages", CREATE);
    for (let batch = 0; batch < 110; batch++) {
      const keyOf = (n: number) => `/search?page=${batch}-${n}&`.padEnd(2000, "q");
      const puts = Array.from({ length: 500 }, (_, n) => pages.put(keyOf(n), "page"));
      const failed = (await Promise.allSettled(puts)).find((put) => put.status === "rejected");
      if (failed?.reason.code === "limit_exceeded") return;
      if (failed) throw failed.reason;
    }
  }

  outcome(): Outcome {
    return this.#outcome;
  }

  async close(): Promise<void> {
    await Promise.all([this.#client.close(), this.#near?.close()]);
  }

  async #publishPhotos(count: number): Promise<void> {
    const photos = this.#near!.stream("photos");
    await Promise.all(Array.from({ length: count }, () => photos.publish(MEGABYTE)));
  }

  async #calls(count: number, call: (n: number) => Promise<unknown>): Promise<void> {
    const outcome = this.#outcome;
    await Promise.all(Array.from({ length: count }, async (_, n) => {
      const before = this.#pauses;
      await call(n).catch((error) => this.#failed(error));
      outcome.pauses = Math.max(outcome.pauses, this.#pauses - before);
      const { open } = this.#client.metrics().connections;
      outcome.connections = Math.max(outcome.connections, Number(open));
    }));
  }

  #failed(error: unknown): void {
    this.#outcome.failed++;
    this.#outcome.error ??= String(error);
  }

  async #work(id: string | number): Promise<void> {
    const isFirst = this.#worked.size === 0;
    if (this.#worked.has(id)) this.#outcome.repeated++;
    this.#worked.add(id);
    this.#events.emit("work");
    await (isFirst ? this.#disturbance?.over : this.#disturbance?.begun);
  }
}
