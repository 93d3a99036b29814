// Ids and conditions store, skip and refuse the same publishes as JetStream's `Nats-Msg-Id` and
// `Nats-Expected-Last-Subject-Sequence` (spec/semantics.md §5.4, §5.5), for generated programs.

import { OffsetMismatchError, type StreamHandle } from "@felix/client";
import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { locate, testWith } from "../deploy/program.ts";
import { connectTo } from "../support/dev_client.ts";
import { freePorts } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { print } from "../support/print.ts";
import { TEST_SEED } from "../support/seed.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const ROUNDS = 300;
const DEDUPE_MS = 3_600_000;
const ENTITIES = [..."abcdef"];
const SUBJECTS = ENTITIES.flatMap((entity) => [`root.${entity}.x`, `root.${entity}.y`]);
const FILTERS = [...SUBJECTS, ...ENTITIES.map((entity) => `root.${entity}.>`), "root.*.x"];

interface Write {
  readonly subject: string;
  readonly id: number | undefined;
  /** Requires that `filter` has no new match since the start of the round `age` rounds ago. */
  readonly condition: { readonly filter: string; readonly age: number } | undefined;
}

/** The writes of a round, which are sent without waiting for each other. */
const ROUND: fc.Arbitrary<Write[]> = fc.array(
  fc.record({
    subject: fc.constantFrom(...SUBJECTS),
    id: fc.option(fc.nat(40), { nil: undefined, freq: 3 }),
    condition: fc.option(
      fc.record({ filter: fc.constantFrom(...FILTERS), age: fc.nat(3) }),
      { nil: undefined, freq: 3 },
    ),
  }),
  { minLength: 1, maxLength: 8 },
);

interface Reply {
  readonly seq: number;
  readonly duplicate?: boolean;
  readonly message?: { readonly seq: number };
  readonly error?: { readonly err_code: number };
}

const WRONG_LAST_SEQUENCE = 10071;

/** Returns a function that sends one request. All text is ASCII. */
async function requestsOn(socket: Deno.Conn) {
  const buffer = new Uint8Array(65_536);
  const send = (line: string) => socket.write(new TextEncoder().encode(`${line}\r\n`));
  await socket.read(buffer);
  await send('CONNECT {"verbose":false,"headers":true}\r\nSUB reply 1');
  return async (subject: string, body: object, headers: string[] = []): Promise<Reply> => {
    const head = ["NATS/1.0", ...headers, "\r\n"].join("\r\n");
    const whole = head + JSON.stringify(body);
    await send(`HPUB ${subject} reply ${head.length} ${whole.length}\r\n${whole}`);
    let text = "";
    while (!text.includes("}\r\n")) {
      text += new TextDecoder().decode(buffer.subarray(0, (await socket.read(buffer))!));
    }
    return JSON.parse(/{.*}/.exec(text)![0]);
  };
}

async function askJetStream(rounds: Write[][]): Promise<string[]> {
  await using folder = await temporaryFolder("felix-nats-");
  const [port] = await freePorts(1);
  const args = ["-a", "127.0.0.1", "-p", `${port}`, "-js", "-sd", folder.path];
  await using _server = new Deno.Command(locate("nats-server")!, { args, stderr: "null" }).spawn();
  using socket = await poll(() => Deno.connect({ hostname: "127.0.0.1", port: port! }));
  const ask = await requestsOn(socket);
  const config = { name: "events", subjects: ["root.>"], duplicate_window: DEDUPE_MS * 1e6 };
  assertEquals((await ask("$JS.API.STREAM.CREATE.events", config)).error, undefined);
  const storedIds = new Set<string>();
  const loads: Map<string, number>[] = [];
  const outcomes: string[] = [];
  for (const writes of rounds) {
    const load = new Map<string, number>();
    for (const filter of FILTERS) {
      const { message } = await ask("$JS.API.STREAM.MSG.GET.events", { last_by_subj: filter });
      load.set(filter, message?.seq ?? 0);
    }
    loads.unshift(load);
    for (const { subject, id, condition } of writes) {
      // JetStream's ids are scoped by stream, and ours by subject.
      const headers = id === undefined ? [] : [`Nats-Msg-Id: ${subject}/${id}`];
      // JetStream checks the condition first, so it would refuse the retry of a stored publish.
      if (condition !== undefined && !storedIds.has(`${subject}/${id}`)) {
        const { filter, age } = condition;
        headers.push(
          `Nats-Expected-Last-Subject-Sequence: ${(loads[age] ?? load).get(filter)}`,
          `Nats-Expected-Last-Subject-Sequence-Subject: ${filter}`,
        );
      }
      const { seq, duplicate, error } = await ask(subject, {}, headers);
      if (error !== undefined) assertEquals(error.err_code, WRONG_LAST_SEQUENCE);
      else if (id !== undefined) storedIds.add(`${subject}/${id}`);
      outcomes.push(error ? "refused" : `${duplicate ? "duplicate" : "stored"} ${seq - 1}`);
    }
  }
  return outcomes;
}

async function askFelix(stream: StreamHandle, rounds: Write[][]): Promise<string[]> {
  const loads: Awaited<ReturnType<StreamHandle["read"]>>[] = [];
  const outcomes: string[] = [];
  const publish = async ({ subject, id, condition }: Write): Promise<string> => {
    const ifUnchanged = condition &&
      { subjects: [condition.filter], since: (loads[condition.age] ?? loads[0]!).checkpoint };
    const once = id === undefined ? {} : { id, dedupeMs: DEDUPE_MS };
    try {
      const { offset, duplicate } = await stream.publish("{}", { subject, ...once, ifUnchanged });
      return `${duplicate ? "duplicate" : "stored"} ${offset}`;
    } catch (error) {
      if (error instanceof OffsetMismatchError) return "refused";
      throw error;
    }
  };
  for (const writes of rounds) {
    loads.unshift(await stream.read({ last: 1 }));
    outcomes.push(...await Promise.all(writes.map(publish)));
  }
  return outcomes;
}

testWith("nats-server", "ids and conditions have the same outcomes as in JetStream", async () => {
  const rounds = await fc.sample(fc.noBias(ROUND), { numRuns: ROUNDS });
  const expected = await askJetStream(rounds);
  const counts = ["stored", "duplicate", "refused"]
    .map((kind) => expected.filter((outcome) => outcome.startsWith(kind)).length);
  print(`seed ${TEST_SEED}: ${counts.join(", ")} publishes are stored, duplicates, refused`);
  assert(counts.every((count) => count > 50));

  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker, { transport: "tcp" });
  const stream = client.stream("events");
  const actual = await askFelix(stream, rounds);
  const writes = rounds.flat();
  for (const [at, write] of writes.entries()) {
    assertEquals(actual[at], expected[at], `write ${at}: ${JSON.stringify(write)}`);
  }
  const { records } = await stream.read({ last: Infinity });
  const stored = writes.filter((_, at) => expected[at]!.startsWith("stored"));
  assertEquals(records.map(({ subject }) => subject), stored.map(({ subject }) => subject));
});
