// The two clusters of docs/mirrors.md, `prod` and `standby`, with one machine and a CA each, and
// the relays between them. They run either the repository's `felix` command or an installed one.

import { assertEquals, assertExists, assertStringIncludes } from "@std/assert";
import { freeBasePort, type Machines } from "../support/clusters/machines.ts";
import { shellBlocks } from "../support/clusters/shell_page.ts";
import { freePorts } from "../support/free_ports.ts";
import { poll, within } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";

export const WAIT = { everyMs: 250, deadlineMs: 120_000 };
/** The numbers of the two machines. */
export const PROD = 1;
const STANDBY = 2;

/** The first shell block of a page that contains `text`. */
export async function mirrorBlock(text: string, page = "docs/mirrors.md"): Promise<string> {
  const blocks = shellBlocks(await Deno.readTextFile(new URL(page, REPOSITORY_ROOT)));
  const block = blocks.find(({ code }) => code.includes(text));
  assertExists(block, `${page} has no block with ${text}`);
  return block.code;
}

/** Starts both clusters, and waits until they are healthy. */
export async function launchWithStandby(machines: Machines): Promise<void> {
  const { shell } = machines;
  const port = await freeBasePort();
  await shell.type(`felix cluster init --hosts 127.0.0.2 --out standby --base-port ${port}`);
  await machines.install(STANDBY, "standby/node-1");
  machines.start(STANDBY);
  await machines.launch([PROD]);
  await poll(() => shell.type("felix --context standby/admin cluster status"), WAIT);
}

/** A `felix mirror run` in the background. */
export class Relay implements AsyncDisposable {
  readonly #child: Deno.ChildProcess;
  readonly #logFile: string;
  #hasEnded = false;

  /** Runs the shell code `before`, and then `command`. */
  constructor({ shell, folder }: Machines, before: string, command: string) {
    this.#logFile = Deno.makeTempFileSync({ dir: folder, prefix: "relay-" });
    this.#child = shell.leave(`${before}\nexec ${command}`, this.#logFile);
    this.#child.status.then(() => this.#hasEnded = true);
  }

  get log(): string {
    return Deno.readTextFileSync(this.#logFile);
  }

  /** Waits until the metrics page on `port` has `line`. */
  async untilMetric(port: number | undefined, line: string): Promise<void> {
    await poll(async () => {
      const page = await fetch(`http://127.0.0.1:${port}/metrics`)
        .then((response) => response.text(), () => "");
      assertStringIncludes(page + this.log, `${line}\n`);
      return true;
    }, WAIT);
  }

  /** Waits until the relay exits; resolves to the exit code. */
  async ended(): Promise<number> {
    return (await within(this.#child.status, "the end of the relay", WAIT.deadlineMs)).code;
  }

  /** Sends SIGTERM; resolves to the exit code. */
  stop(): Promise<number> {
    if (!this.#hasEnded) this.#child.kill("SIGTERM");
    return this.ended();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }
}

/** Sets up the guide's standby, copies a record, loses the source and promotes the mirror. */
export async function mirrorAndPromote(machines: Machines): Promise<void> {
  const { shell } = machines;
  await launchWithStandby(machines);
  await machines.felix("stream create orders --shards 2");
  await shell.type(await mirrorBlock("credential create relay"));
  const [port] = await freePorts(1);
  const command = (await mirrorBlock("--metrics-bind")).replace("9470", `${port}`);
  await using relay = new Relay(machines, "", command);
  await machines.felix("pub orders hello");
  await relay.untilMetric(port, 'felix_mirror_copied_records_total{stream="orders"} 1');
  await machines.kill(PROD);
  await shell.type(await mirrorBlock("mirror promote orders"));
  assertEquals(await relay.ended(), 0, relay.log);
  const read = "felix --context standby/admin sub orders --from earliest --count 1";
  assertEquals(await shell.type(read), "hello\n");
}
