// Clusters of `felix server` on loopback addresses. They run either the repository's `felix`
// command or an installed one.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { connect } from "@felix/client";
import { freePortRange } from "../free_ports.ts";
import { poll, within } from "../poll.ts";
import { REPOSITORY_ROOT } from "../repository.ts";
import { type TemporaryFolder, temporaryFolder } from "../temporary_folder.ts";
import { installFelix, Shell, shellBlocks } from "./shell_page.ts";

const DEADLINE_MS = 120_000;
/** A lost machine is replaced quickly, but a busy one is not taken for lost. */
const QUICK = {
  FELIX_NODE_HEARTBEAT_INTERVAL_MS: "500",
  FELIX_NODE_EXPIRY_TIMEOUT_MS: "8000",
  FELIX_NODE_EXPIRY_SWEEP_INTERVAL_MS: "500",
  FELIX_SHARD_RECONCILE_INTERVAL_MS: "500",
  FELIX_SHARD_RESTORE_AFTER_MS: "1000",
};

/** Returns the first of six consecutive free ports. */
export function freeBasePort(): Promise<number> {
  return freePortRange(6);
}

/** Returns `felix cluster init` flags for one worker with a Kafka listener, and the Kafka port. */
export async function freeKafkaPorts(): Promise<{ flags: string; kafkaPort: number }> {
  const base = await freePortRange(7);
  return { flags: `--base-port ${base} --kafka`, kafkaPort: base + 6 };
}

/** A test cluster: the operator's `prod/` in `folder`, and each machine's copy in `machines/`. */
export class Machines implements AsyncDisposable {
  readonly shell: Shell;
  readonly #running = new Map<number, Deno.ChildProcess>();
  #ownFolder: TemporaryFolder | null = null;

  /** `commands` is the folder that holds `felix`; `timing` is the settings for every server. */
  constructor(readonly folder: string, commands: string, timing: Record<string, string> = QUICK) {
    this.shell = new Shell(folder, commands, timing);
  }

  /** Installs the repository's `felix` in a temporary folder, which disposal removes. */
  static async create(timing?: Record<string, string>): Promise<Machines> {
    const folder = await temporaryFolder();
    const machines = new Machines(folder.path, folder.path, timing);
    machines.#ownFolder = folder;
    await installFelix(folder.path);
    return machines;
  }

  /** Connect options with the administrator's credentials. */
  get admin(): { credentials: string } {
    return { credentials: `${this.folder}/prod/admin/credentials.json` };
  }

  /** Runs a `felix` command as the administrator. */
  felix(line: string): Promise<string> {
    return this.shell.type(`felix --context prod/admin ${line}`);
  }

  /** Writes `prod/` for the machines `127.0.0.ID`. `flags` must set the ports, if given. */
  async init(ids: readonly number[], flags?: string): Promise<void> {
    const hosts = ids.map((id) => `127.0.0.${id}`);
    flags ??= `--base-port ${await freeBasePort()}`;
    await this.shell.type(`felix cluster init --hosts ${hosts} --out prod ${flags}`);
  }

  /** Starts machines on empty disks. `env` holds `NAME=VALUE` pairs for their servers. */
  async boot(ids: readonly number[], env = ""): Promise<void> {
    for (const id of ids) await this.install(id);
    for (const id of ids) this.start(id, `env ${env} felix server prod/node-${id}`);
  }

  /** Runs `init` and `boot`, and waits until the new cluster is healthy. */
  async launch(ids: readonly number[], options: { flags?: string; env?: string } = {}) {
    await this.init(ids, options.flags);
    await this.boot(ids, options.env);
    await this.status();
  }

  /** Gives a machine an empty disk with a copy of `source`. */
  async install(id: number, source = `prod/node-${id}`): Promise<void> {
    const prod = `machines/${id}/prod`;
    await this.shell.type(`rm -rf ${prod}; mkdir -p ${prod}; cp -r ${source} ${prod}/node-${id}`);
  }

  /** Starts a machine's server, with a new log. */
  start(id: number, command = `felix server prod/node-${id}`): void {
    Deno.writeTextFileSync(this.#logFile(id), "");
    this.#running.set(
      id,
      this.shell.leave(`cd machines/${id}; exec ${command}`, this.#logFile(id)),
    );
  }

  /** The output of a machine's server since its last start. */
  log(id: number): string {
    return Deno.readTextFileSync(this.#logFile(id));
  }

  /** The process ids of a machine's broker and control plane. */
  pids(id: number): number[] {
    const started = this.log(id).matchAll(/^server: started the \w+, pid (\d+)$/gm);
    return [...started].map(([, pid]) => Number(pid));
  }

  signal(id: number, signal: Deno.Signal): void {
    this.#running.get(id)!.kill(signal);
  }

  /** Sends SIGTERM; resolves to the exit code. */
  async stop(id: number): Promise<number> {
    this.#running.get(id)!.kill("SIGTERM");
    return await this.ended(id);
  }

  /** Kills a machine's broker and control plane; resolves to the server's exit code. */
  async kill(id: number): Promise<number> {
    for (const pid of this.pids(id)) {
      try {
        Deno.kill(pid, "SIGKILL");
      } catch {
        // The process has already exited.
      }
    }
    return await this.ended(id);
  }

  /** Waits until `cluster status` succeeds, or fails with `problem`; resolves to its output. */
  status(problem?: RegExp): Promise<string> {
    const command = `felix --context prod/admin cluster status 2>&1; echo "exit $?"`;
    return poll(async () => {
      const text = await this.shell.type(`set +e; ${command}`);
      assertMatch(text, problem ?? /All is well|No faults found/);
      assertMatch(text, problem === undefined ? /exit 0/ : /exit 1/);
      return text;
    }, { what: "the status", everyMs: 500, deadlineMs: DEADLINE_MS });
  }

  /** Waits until the only problem is that a stream has one replica; resolves to the output. */
  statusWithSingleReplica(): Promise<string> {
    return this.status(/^(?:(?!\* ).*\n)*\* .*\[single_replica\]\n(?![^]*\n\* )/);
  }

  /** Waits until the first records of `orders` are `expected`. */
  async expectRecords(expected: readonly string[]): Promise<void> {
    const read = `sub orders --from earliest --count ${expected.length}`;
    const text = await poll(() => this.felix(read), {
      what: "the records",
      everyMs: 500,
      deadlineMs: DEADLINE_MS,
    });
    assertEquals(text.trim().split("\n"), expected);
  }

  async killAll(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((id) => this.kill(id)));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.killAll();
    await this.#ownFolder?.[Symbol.asyncDispose]();
  }

  /** Waits until a server ends; resolves to its exit code. */
  async ended(id: number): Promise<number> {
    const { code } = await within(this.#running.get(id)!.status, `server ${id}`, DEADLINE_MS);
    this.#running.delete(id);
    return code;
  }

  #logFile(id: number): string {
    return `${this.folder}/machines/${id}/log`;
  }
}

/**
 * Runs the four commands of docs/cluster.md, kills the leader's machine, replaces it with an empty
 * machine, and reads every record from the replacement. Leaves `shop.credentials.json` and two
 * running servers.
 */
export async function foundAndReplace(machines: Machines): Promise<void> {
  const { shell, folder } = machines;
  const page = await Deno.readTextFile(new URL("docs/cluster.md", REPOSITORY_ROOT));
  const [first, credential] = shellBlocks(page.replaceAll("10.0.0.", "127.0.0."));
  const [init, server, create, publish] = first!.code.replace(/ +#.*/g, "").split("\n");
  await shell.type(`${init} --base-port ${await freeBasePort()}`);
  for (const id of [1, 2, 3]) await machines.install(id);
  // Nothing listens at this proxy, so the cluster works only if its servers ignore it.
  const proxy = `http://127.0.0.1:${await freePortRange(1)}`;
  const env = `env HTTP_PROXY=${proxy} HTTPS_PROXY=${proxy} NO_PROXY=`;
  for (const id of [1, 2, 3]) machines.start(id, `${env} ${server!.replace("-1", `-${id}`)}`);
  // Poll slowly: each attempt starts a process, which competes with the servers that are starting.
  const created = await poll(() => shell.type(create!), { everyMs: 500, deadlineMs: DEADLINE_MS });
  assertMatch(created, /consistency +quorum[^]*replication_factor +3/);
  assertEquals(await shell.type(publish!), "0\n");
  await shell.type(credential!.code);

  const records = ["hello"];
  const reconnect = { attempts: 1000, deadlineMs: DEADLINE_MS };
  const credentials = `${folder}/shop.credentials.json`;
  await using client = await connect({ credentials, reconnect, requestTimeoutMs: DEADLINE_MS });
  const producer = await client.stream("orders").producer();
  const write = async (label: string) => {
    const batch = Array.from({ length: 20 }, (_, at) => `${label} ${at}`);
    for (const record of batch) await producer.publish(record);
    records.push(...batch);
  };
  await write("before");
  const leader = async () => {
    const shards = await machines.felix("shard list --json");
    return Number(/"leader":"node-(\d)"/.exec(shards)![1]);
  };
  const lost = await leader();
  assert(await machines.kill(lost) !== 0, "a server whose processes died reports a failure");
  await write("during");
  await machines.status(new RegExp(`127.0.0.${lost} does not answer.*\n.*felix server`));

  await machines.boot([lost]);
  assertMatch(await machines.status(), /All is well/);
  assert(!machines.log(lost).includes("group_founded"));
  await poll(async () => {
    await machines.felix(`shard move orders/0 node-${lost} || true`);
    return await leader() === lost;
  }, { what: "the new machine leads", everyMs: 500, deadlineMs: DEADLINE_MS });
  const other = lost % 3 + 1;
  assertEquals(await machines.stop(other), 0);
  assertMatch(machines.log(other), /"broker stopped"[^]*"shutting down"[^]*server: stopped\n$/);
  await write("after");
  await machines.expectRecords(records);
  const { secret } = JSON.parse(await Deno.readTextFile(machines.admin.credentials));
  assertEquals([1, 2, 3].filter((id) => machines.log(id).includes(secret)), []);
}
