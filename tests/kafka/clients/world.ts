// The fixture of a Kafka client check: three servers on default settings, an application's
// credential, and the client programs. A failed check prints the end of every program's output.

import type { Credentials } from "@felix/client";
import { assertEquals } from "@std/assert";
import { freeKafkaPorts, Machines } from "../../support/clusters/machines.ts";
import { poll, within } from "../../support/poll.ts";
import { print } from "../../support/print.ts";

/** Longer than a failover and a client's session timeout together. */
export const DEADLINE_MS = 120_000;
const SERVERS = [1, 2, 3];
const REPORTED_CHARACTERS = 3000;

/** A client program that runs in the background. */
export class Program implements AsyncDisposable {
  readonly #child: Deno.ChildProcess;
  readonly #path: string;
  #hasEnded = false;

  constructor({ shell, folder }: Machines, readonly name: string, command: string) {
    this.#path = `${folder}/${name}`;
    for (const suffix of ["out", "err"]) Deno.writeTextFileSync(`${this.#path}.${suffix}`, "");
    this.#child = shell.leave(`exec 2> '${this.#path}.err'\n${command}`, `${this.#path}.out`);
    this.#child.status.then(() => this.#hasEnded = true);
  }

  /** The complete lines of the program's standard output so far. */
  get lines(): string[] {
    return Deno.readTextFileSync(`${this.#path}.out`).split("\n").slice(0, -1);
  }

  get errors(): string {
    return Deno.readTextFileSync(`${this.#path}.err`);
  }

  /** Waits until the program exits; resolves to the exit code. */
  async ended(deadlineMs = DEADLINE_MS): Promise<number> {
    return (await within(this.#child.status, `the end of ${this.name}`, deadlineMs)).code;
  }

  /** Sends a signal and waits until the program exits; resolves to the exit code. */
  stop(signal: Deno.Signal = "SIGTERM"): Promise<number> {
    if (!this.#hasEnded) this.#child.kill(signal);
    return this.ended();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop("SIGKILL");
  }
}

/**
 * A cluster with a Kafka listener. Commands run in its folder, which holds `java.properties` and
 * `librdkafka.properties`, with the variables `KAFKA_BROKERS`, `KAFKA_CA_FILE`, `KAFKA_USER`,
 * `KAFKA_PASSWORD` and `KAFKA_TOKEN`.
 */
export class World {
  readonly #programs: Program[] = [];

  constructor(
    readonly machines: Machines,
    readonly brokers: string,
    readonly servers: readonly number[],
  ) {}

  /** Runs a command that must succeed; resolves to its output. */
  run(command: string): Promise<string> {
    return this.machines.shell.type(command);
  }

  /** Runs `felix` as the operator. */
  felix(line: string): Promise<string> {
    return this.machines.felix(line);
  }

  /** Starts a single command in the background. */
  start(name: string, command: string): Program {
    const program = new Program(this.machines, name, `exec ${command}`);
    this.#programs.push(program);
    return program;
  }

  write(name: string, lines: readonly string[]): Promise<void> {
    return Deno.writeTextFile(`${this.machines.folder}/${name}`, `${lines.join("\n")}\n`);
  }

  /** The lines of a file in the folder. */
  async read(name: string): Promise<string[]> {
    return (await Deno.readTextFile(`${this.machines.folder}/${name}`)).trimEnd().split("\n");
  }

  /** The number of the machine that leads a partition. */
  leaderOf(topic: string, partition: number): Promise<number> {
    return until(`a leader of ${topic}/${partition}`, async () => {
      const shards = await this.felix(`shard list ${topic} --json`);
      return Number([...shards.matchAll(/"leader":"node-(\d)"/g)][partition]![1]);
    });
  }

  /** Restarts a killed server, and waits until the cluster can tolerate another failure. */
  async restart(server: number): Promise<void> {
    this.machines.start(server);
    await this.machines.status();
  }

  /** Prints the end of what every server and program has written. */
  report(): void {
    const show = (name: string, text: string) =>
      text !== "" && print(`--- ${name}\n${text.slice(-REPORTED_CHARACTERS)}`);
    for (const server of this.servers) show(`server ${server}`, this.machines.log(server));
    for (const { name, lines, errors } of this.#programs) {
      show(`${name}, output`, lines.slice(-5).join("\n"));
      show(`${name}, errors`, errors);
    }
  }
}

/** `poll` with the deadline of these checks. */
export function until<T>(what: string, ask: () => T | Promise<T>) {
  return poll(ask, { what, everyMs: 250, deadlineMs: DEADLINE_MS });
}

/** Runs `check` against a new cluster. */
export async function inWorld(
  check: (world: World) => Promise<void>,
  servers: readonly number[] = SERVERS,
): Promise<void> {
  const { flags, kafkaPort } = await freeKafkaPorts();
  await using machines = await Machines.create({});
  await machines.launch(servers, { flags });
  const brokers = servers.map((id) => `127.0.0.${id}:${kafkaPort}`).join();
  const world = new World(machines, brokers, servers);
  try {
    await configureClients(world);
    await check(world);
  } catch (error) {
    world.report();
    throw error;
  }
}

async function configureClients(world: World): Promise<void> {
  await world.felix(
    "credential create app --allow 'stream.manage,stream.publish,stream.subscribe:*'",
  );
  const credential = JSON.parse((await world.read("app.credentials.json")).join(""));
  const { tenant, name, secret } = credential;
  const caFile = `${world.machines.folder}/ca.pem`;
  await world.write("ca.pem", [credential.ca]);
  const token = await tokenOf(credential);
  await world.write("app.token", [token]);
  await world.run(
    `export KAFKA_BROKERS=${world.brokers} KAFKA_CA_FILE='${caFile}' KAFKA_USER=${tenant}\n` +
      `export KAFKA_PASSWORD=${name}:${secret} KAFKA_TOKEN=${token}`,
  );
  await world.write("java.properties", [
    `bootstrap.servers=${world.brokers}`,
    "security.protocol=SASL_SSL",
    "ssl.truststore.type=PEM",
    `ssl.truststore.location=${caFile}`,
    "sasl.mechanism=PLAIN",
    "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required " +
    `username="${tenant}" password="${name}:${secret}";`,
  ]);
  await world.write("librdkafka.properties", [
    `bootstrap.servers=${world.brokers}`,
    "security.protocol=SASL_SSL",
    `ssl.ca.location=${caFile}`,
    "sasl.mechanism=PLAIN",
    `sasl.username=${tenant}`,
    `sasl.password=${name}:${secret}`,
  ]);
}

/** Exchanges the contents of a credentials file for a broker token. */
async function tokenOf(
  { controlPlanes, ca, tenant, name, secret }: Credentials,
): Promise<string> {
  using client = Deno.createHttpClient({ caCerts: [ca!] });
  const response = await fetch(`${controlPlanes[0]}/v1/tenants/${tenant}/token/credential`, {
    client,
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ name, secret, audience: "felix-broker" }),
  });
  const answer = await response.json();
  assertEquals(response.status, 200, answer.message);
  return answer.felix_token;
}
