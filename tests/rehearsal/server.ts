// One machine of `felix server` on default settings. Any build can be started on its data.

import { freeBasePort, Machines } from "../support/clusters/machines.ts";
import { installFelix } from "../support/clusters/shell_page.ts";
import { inContainer, OWN_CGROUP } from "../support/container.ts";
import { poll } from "../support/poll.ts";
import { metricIn } from "../support/servers.ts";
import type { Build } from "./build.ts";

const COMMAND = ["felix", "server", "prod/node-1"];
/** The broker's metrics are on this port, counted from the base port. */
const METRICS_PORT = 4;

export class Server implements AsyncDisposable {
  /** Whether the next start is in a container of 512 MiB, as from the image. */
  isContained = false;
  readonly #machines: Machines;
  #earlierBytes = 0;

  private constructor(machines: Machines, readonly port: number) {
    this.#machines = machines;
  }

  /** Creates the machine with the command of `build`, without starting it. */
  static async create(build: Build): Promise<Server> {
    const machines = await Machines.create({});
    const port = await freeBasePort();
    await installFelix(machines.folder, build.root);
    await machines.init([1], `--base-port ${port}`);
    await machines.install(1);
    return new Server(machines, port);
  }

  get credentials(): string {
    return this.#machines.admin.credentials;
  }

  get pids(): number[] {
    return this.#machines.pids(1);
  }

  async start(build: Build): Promise<void> {
    await installFelix(this.#machines.folder, build.root);
    const contained = inContainer(OWN_CGROUP, ["env", "DENO_USE_CGROUPS=1", ...COMMAND]);
    const words = this.isContained ? contained : COMMAND;
    this.#machines.start(1, words.map((word) => `'${word.replaceAll("'", `'\\''`)}'`).join(" "));
    const what = `the start of ${build.version}`;
    await poll(() => this.#page("ready"), { what, everyMs: 100, deadlineMs: 120_000 });
  }

  async stop(): Promise<void> {
    this.#earlierBytes = await this.storedBytes();
    await this.#machines.stop(1);
  }

  /** The bytes that the broker has appended to its logs, over all of its starts. */
  async storedBytes(): Promise<number> {
    const page = await this.#page("metrics");
    return this.#earlierBytes + metricIn(page, "felix_storage_append_bytes_total");
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#machines[Symbol.asyncDispose]();
  }

  async #page(path: string): Promise<string> {
    const response = await fetch(`http://127.0.0.1:${this.port + METRICS_PORT}/${path}`);
    const text = await response.text();
    if (!response.ok) throw new Error(text);
    return text;
  }
}
