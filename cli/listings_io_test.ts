// Runs every listing command with names that could forge a row or move the cursor. Text output has
// one line per item; JSON has the exact names.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import type { FelixClient } from "@felix/client";
import { Call } from "./call.ts";
import { arity } from "./command.ts";
import type { Command } from "./command.ts";
import { COMMANDS } from "./commands.ts";
import { FlagValues } from "./flags.ts";
import type { CommandHost } from "./host.ts";
import { runCommand } from "./run_command.ts";

const HOSTILE = "a\nforged\t1\x1b[2J\u202eb";
const SHOWN = "a\\nforged\\t1\\x1b[2J\\u202eb";

/** Matches the commands that print a table or a sequence of named resources. */
const LISTS = /(?:^| )(?:list|keys|plan|moves|replication|topology|watch|get|show)$/;
/** Commands not tested for escaping names, as they print only numbers or a requested value. */
const NAMELESS = [
  "backup list",
  "group dead-letters list",
  "cache get",
  "counter get",
  "queue show",
  "group show",
  "shard show",
];
/** This command needs a broker, so `tests/conformance/stream_mirror_test.ts` tests its names. */
const NEEDS_BROKER = "mirror show";

/** An item with the fields of every resource that the control plane lists. */
const THING = {
  ...Object.fromEntries(
    [
      ["tenant", "tenant_id", "namespace", "stream", "cache", "name", "display_name", "kind"],
      ["leader", "reason", "step", "action", "subject", "object", "user", "role", "issuer"],
      ["state", "consistency", "source", "destination"],
    ].flat().map((name) => [name, HOSTILE]),
  ),
  shard: 0,
  shards: 1,
  created_at_millis: 0,
  permissions: [HOSTILE],
  replicas: [HOSTILE],
  audiences: [HOSTILE],
  halted: [{ node_id: HOSTILE, reason: HOSTILE }],
  copies: [{ node_id: HOSTILE, durable_offset: 1 }],
  node: {
    node_id: HOSTILE,
    status: { lifecycle: HOSTILE },
    spec: { advertise_addr: HOSTILE, region: HOSTILE, zone: HOSTILE },
  },
  placement: { heartbeat_age_ms: 1, reasons: [HOSTILE] },
};
const ANSWER = {
  ...THING,
  items: [THING],
  current: HOSTILE,
  verifying: [],
  supported: [HOSTILE],
  enabled: [HOSTILE],
  finalized: [HOSTILE],
};

const GROUP = { group: HOSTILE, shard: 0, committed: 0n, tail: 1n, lag: 1n, inFlight: 0, owed: 0 };
const CHANGE = { type: "change", key: HOSTILE, shard: 0, offset: 1n, retained: false };

const JOB = {
  id: HOSTILE,
  state: "dead",
  key: HOSTILE,
  error: HOSTILE,
  ref: HOSTILE,
  formerId: HOSTILE,
  resultError: HOSTILE,
  name: HOSTILE,
  parent: { namespace: HOSTILE, queue: HOSTILE, group: HOSTILE, id: HOSTILE },
  progress: HOSTILE,
  logs: [{ at: new Date(0), attempt: 1, text: HOSTILE }],
  steps: [{ kind: "step", name: HOSTILE, at: new Date(0) }],
  errors: [{ attempt: 1, at: new Date(0), message: HOSTILE, stack: HOSTILE }],
  data: new TextEncoder().encode(HOSTILE),
};

/** A stub client that returns one resource of each kind. */
const CLIENT = {
  stream: () => ({ groups: () => Promise.resolve([{ ...GROUP, deadLetters: 0 }]) }),
  group: () => ({
    readDeadLetters: () => [{ ...CHANGE, reason: HOSTILE, payload: new Uint8Array(0) }],
  }),
  cache: () => ({
    keys: () => Promise.resolve({ keys: [HOSTILE] }),
    stats: () => Promise.resolve({ entries: 1 }),
    watch: () =>
      Promise.resolve({
        async *[Symbol.asyncIterator]() {
          yield await Promise.resolve({ ...CHANGE, value: null });
          yield { ...CHANGE, value: new TextEncoder().encode(HOSTILE) };
        },
        [Symbol.asyncDispose]: () => Promise.resolve(),
      }),
  }),
  queue: () => ({
    jobs: () => [JOB],
    job: () => ({ info: () => Promise.resolve(JOB) }),
    schedules: () => Promise.resolve([{ name: HOSTILE, cron: HOSTILE, data: JOB.data }]),
  }),
  queues: () => Promise.resolve([{ name: HOSTILE, group: HOSTILE, counts: {} }]),
  kafkaGroups() {
    const group = { state: HOSTILE, members: 1, partitions: [{ topic: HOSTILE }] };
    const groups = [HOSTILE, "orders"].map((name) => ({ name, ...group }));
    return Promise.resolve({ groups, isComplete: true });
  },
  supports: () => true,
  refreshTopology: () => Promise.resolve([{ nodeId: HOSTILE, addr: HOSTILE }]),
  shardOwners: () =>
    Promise.resolve([{ shard: 0, nodeId: HOSTILE, addr: HOSTILE, generation: 1n }]),
  [Symbol.asyncDispose]: () => Promise.resolve(),
} as unknown as FelixClient;

class CallForTests extends Call {
  override connect(): Promise<FelixClient> {
    return Promise.resolve(CLIENT);
  }
}

async function printed(
  command: Command,
  url: string,
  flags: readonly string[] = [],
  isOutputTerminal = true,
): Promise<string> {
  let out = "";
  const contexts = `[contexts.shop]\ntenant = ${JSON.stringify(HOSTILE)}\n`;
  const host: Partial<CommandHost> = {
    environment: { FELIX_CLI_CONFIG: "contexts" },
    isOutputTerminal,
    out: (text) => void (out += typeof text === "string" ? text : new TextDecoder().decode(text)),
    readFile: () => Promise.resolve(new TextEncoder().encode(contexts)),
  };
  const values = new Map([["controlplane", url], ["token", "x"], ["tenant", "t1"]]);
  for (const flag of flags) values.set(flag, "");
  const args = Array.from({ length: arity(command.takes).least }, () => "orders");
  await command.run(new CallForTests(host as CommandHost, args, new FlagValues(values)));
  return out;
}

Deno.test("no listing lets a name forge a line or emit terminal controls", async () => {
  await using server = Deno.serve({ port: 0, hostname: "127.0.0.1", onListen() {} }, () => {
    return Response.json(ANSWER);
  });
  const url = `http://127.0.0.1:${server.addr.port}`;
  const listings = COMMANDS.filter(({ name }) => LISTS.test(name) && !NAMELESS.includes(name))
    .filter(({ name }) => name !== NEEDS_BROKER);
  assert(listings.length >= 22, "the table has its listings");
  for (const command of listings) {
    const text = await printed(command, url);
    assertStringIncludes(text, SHOWN, command.name);
    // deno-lint-ignore no-control-regex -- control characters are what this is about
    assertEquals(/\x1b|\u202e|^forged/m.test(text), false, command.name);
    assertStringIncludes(
      await printed(command, url, ["json"]),
      JSON.stringify(HOSTILE).replace("\u202e", "\\u202e").slice(1, -1),
    );
  }
});

Deno.test("CLI errors escape control characters as text, and keep them in JSON", async () => {
  let err = "";
  const host: Partial<CommandHost> = { err: (text) => void (err += text) };
  assertEquals(await runCommand(host as CommandHost, [HOSTILE]), 2);
  assertEquals(err, `felix: no such command: ${SHOWN}\n`);
  err = "";
  assertEquals(await runCommand(host as CommandHost, [HOSTILE, "--json"]), 2);
  assertEquals(JSON.parse(err).error, `no such command: ${HOSTILE}`);
});

Deno.test("piped `cache watch` output escapes keys but prints values verbatim", async () => {
  const watch = COMMANDS.find(({ name }) => name === "cache watch")!;
  const changes = `${SHOWN}\t(deleted)\n${SHOWN}\t${HOSTILE}\n`;
  assertEquals(await printed(watch, "", [], false), changes);
});

Deno.test("the replication listing shows that a shard waits for disk space", async () => {
  await using server = Deno.serve({ port: 0, hostname: "127.0.0.1", onListen() {} }, () => {
    return Response.json({ items: [{ ...THING, awaits_space: true }] });
  });
  const replication = COMMANDS.find(({ name }) => name === "placement replication")!;
  const text = await printed(replication, `http://127.0.0.1:${server.addr.port}`, ["lacking"]);
  assertStringIncludes(text, "disk space");
});
