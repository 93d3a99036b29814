// Subject filters select the same records as in a real nats-server (spec/semantics.md §4.10): live,
// in a replay, in pages and in a group, for generated subjects and filters.

import type { FelixClient, Subscription } from "@felix/client";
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

const [FILTERS, SUBJECTS] = [200, 1500];
/** Matches `LAST`, so that every reader knows when it has seen all records. */
const LAST = "last";

/** Mostly a few letters, so that many pairs match, and tokens that only look like wildcards. */
const token = (wildcards: number) =>
  fc.oneof(
    { weight: 24, arbitrary: fc.constantFrom("a", "b") },
    { weight: wildcards, arbitrary: fc.constantFrom("*", "*", ">") },
    { weight: 4, arbitrary: fc.constantFrom("A", "ab", "é", "a*", ">a", "**", "a/b", "$", "") },
  );

function sample(wildcards: number, count: number, seed: number): Promise<string[]> {
  const tokens = fc.array(token(wildcards), { minLength: 1, maxLength: 5, size: "max" });
  const texts = tokens.map((each) => each.join(".")).filter((text) => text !== "");
  return fc.sample(fc.noBias(texts), { seed, numRuns: count });
}

/** For each filter, the indexes of the subjects that NATS delivers; `null` if it is refused. */
async function askNats(filters: string[], subjects: string[]): Promise<(number[] | null)[]> {
  const [port] = await freePorts(1);
  const args = ["-a", "127.0.0.1", "-p", `${port}`];
  await using _server = new Deno.Command(locate("nats-server")!, { args, stderr: "null" }).spawn();
  const socket = await poll(() => Deno.connect({ hostname: "127.0.0.1", port: port! }));
  // Each subscription is followed by a ping, whose answer tells which one an error belongs to.
  const commands = [
    'CONNECT {"verbose":false}',
    ...filters.flatMap((filter, id) => [`SUB ${filter} ${id}`, "PING"]),
    ...subjects.flatMap((subject, at) => [`PUB ${subject} ${`${at}`.length}`, `${at}`]),
    "PING\r\n",
  ];
  const sending = ReadableStream.from([new TextEncoder().encode(commands.join("\r\n"))])
    .pipeTo(socket.writable, { preventClose: true });
  let text = "";
  for await (const part of socket.readable.pipeThrough(new TextDecoderStream())) {
    if ((text += part).split("PONG\r\n").length > filters.length + 1) break;
  }
  await sending;
  const answers = text.split("PONG\r\n");
  const delivered = filters.map((_, id): number[] | null => /-ERR/.test(answers[id]!) ? null : []);
  for (const [, id, at] of text.matchAll(/^MSG \S+ (\d+) \d+\r\n(\d+)/gm)) {
    delivered[Number(id)]!.push(Number(at));
  }
  return delivered;
}

async function drain(subscription: Subscription): Promise<number[]> {
  const seen: number[] = [];
  for await (const event of subscription) {
    if (event.subject === LAST) break;
    seen.push(Number(event.text()));
  }
  return seen;
}

async function pages(client: FelixClient, filter: string): Promise<number[]> {
  const seen: number[] = [];
  const options = { subjects: [filter], end: BigInt(SUBJECTS), maxRecords: 400 };
  for (let from = 0n;;) {
    const page = await client.stream("events").read({ ...options, from });
    seen.push(...page.records.map((record) => Number(record.text())));
    if (page.isEnd) return seen;
    from = page.next;
  }
}

testWith("nats-server", "filters match the same subjects as in NATS", async () => {
  const filters = await sample(14, FILTERS, TEST_SEED);
  const subjects = await sample(1, SUBJECTS, TEST_SEED + 1);
  const expected = await askNats(filters, subjects);
  const valid = expected.filter((each) => each !== null);
  const matches = valid.flat().length;
  print(`seed ${TEST_SEED}: ${valid.length * SUBJECTS} pairs, of which ${matches} match`);
  assert(valid.length < FILTERS && valid.length > 50 && matches > 1000);

  const streams = [{ name: "passing", shards: 1, durable: false }];
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using client = await connectTo(broker, { transport: "tcp" });
  const open = (stream: string, start: "latest" | "earliest") =>
    Promise.all(
      filters.map((filter) =>
        client.stream(stream).subscribe({ subjects: [filter, LAST], start }).catch((error) => {
          assertEquals(error.code, "invalid_argument");
          return null;
        })
      ),
    );
  const check = (how: string, actual: (number[] | null)[]) =>
    filters.forEach((filter, at) => assertEquals(actual[at], expected[at], `${how}: ${filter}`));
  const all = (readers: (Subscription | null)[]) =>
    Promise.all(readers.map((each) => each && drain(each)));

  for (const stream of ["passing", "events"]) {
    const live = all(await open(stream, "latest"));
    const records = [...subjects, LAST].map((recordKey, at) => ({ payload: `${at}`, recordKey }));
    while (records.length > 0) await client.stream(stream).publishBatch(records.splice(0, 70));
    check(`live on ${stream}`, await live);
  }
  check("replay", await all(await open("events", "earliest")));
  const read: (number[] | null)[] = [];
  for (const [at, filter] of filters.entries()) {
    read.push(expected[at]! && await pages(client, filter));
  }
  check("pages", read);
});

/** For each filter, the indexes of the subjects that a durable consumer of JetStream receives. */
async function askJetStream(filters: string[], subjects: string[]): Promise<number[][]> {
  await using folder = await temporaryFolder("felix-nats-");
  const [port] = await freePorts(1);
  const args = ["-a", "127.0.0.1", "-p", `${port}`, "-js", "-sd", folder.path];
  await using _server = new Deno.Command(locate("nats-server")!, { args, stderr: "null" }).spawn();
  using socket = await poll(() => Deno.connect({ hostname: "127.0.0.1", port: port! }));
  const send = (line: string) => socket.write(new TextEncoder().encode(`${line}\r\n`));
  const buffer = new Uint8Array(65_536);
  const ask = async (subject: string, body: unknown, end = /}\r\n/) => {
    const json = JSON.stringify(body);
    await send(`PUB ${subject} reply ${new TextEncoder().encode(json).length}\r\n${json}`);
    let text = "";
    while (!end.test(text)) {
      text += new TextDecoder().decode(buffer.subarray(0, (await socket.read(buffer))!));
    }
    assert(!text.includes('"error"'), text);
    return text;
  };
  await socket.read(buffer);
  await send('CONNECT {"verbose":false,"headers":true}\r\nSUB reply 1');
  await ask("$JS.API.STREAM.CREATE.events", { name: "events", subjects: ["root.>"] });
  for (const [at, subject] of subjects.entries()) await ask(subject, at);
  const received: number[][] = [];
  for (const [at, filter_subject] of filters.entries()) {
    const config = { durable_name: `c${at}`, ack_policy: "explicit", filter_subject };
    await ask(`$JS.API.CONSUMER.DURABLE.CREATE.events.c${at}`, { stream_name: "events", config });
    const all = { batch: subjects.length + 1, no_wait: true };
    const text = await ask(`$JS.API.CONSUMER.MSG.NEXT.events.c${at}`, all, /NATS\/1.0 40/);
    received.push([...text.matchAll(/^MSG .*\r\n(\d+)/gm)].map(([, index]) => Number(index)));
  }
  return received;
}

testWith("nats-server", "a filtered group receives what a durable consumer does", async () => {
  const valid = (texts: string[]) =>
    texts.map((text) => `root.${text}`).filter((text) => !/\.(\.|$|>\.)/.test(text));
  const filters = valid(await sample(14, 80, TEST_SEED));
  const subjects = valid(await sample(0, 600, TEST_SEED + 1));
  const durable = await askJetStream(filters, subjects);
  const live = await askNats(filters, subjects);
  // Where a literal token contains a wildcard character, as in `root.**.>`, the consumers of
  // nats-server 2.15 disagree with its subscriptions, which follow the documented rule.
  const expected = filters.map((filter, at) =>
    /[^.][*>]|[*>][^.]/.test(filter) ? live[at]! : durable[at]!
  );
  print(`seed ${TEST_SEED}: ${filters.length} consumers receive ${expected.flat().length} records`);
  assert(expected.flat().length > subjects.length);

  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker, { transport: "tcp" });
  const stream = client.stream("events");
  await stream.publishBatch(subjects.map((recordKey, at) => ({ payload: `${at}`, recordKey })));
  for (const [at, filter] of filters.entries()) {
    const group = stream.group(`c${at}`, { subjects: [filter] });
    const received: number[] = [];
    do {
      const claims = await group.poll({ maxRecords: 100, waitMs: 0 });
      received.push(...claims.map((claim) => Number(claim.text())));
      await group.ackAll(claims);
    } while ((await group.describe()).shards[0]!.lag > 0);
    assertEquals(received, expected[at], filter);
  }
});
