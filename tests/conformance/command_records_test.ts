// The commands that replay records from a time, export and import them, and show the age of a
// group's lag. They run in this process on the test's own connection, so they need no permissions.

import type { FelixClient, StoredRecord } from "@felix/client";
import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { type ConnectedFelix, felixConnectedTo, type Input } from "../support/felix_command.ts";
import { IN_MEMORY } from "../support/permissions.ts";
import { sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const TENANT = "t1";
const SHARDS = {
  timed: 2,
  source: 2,
  copy: 2,
  edited: 1,
  broken: 1,
  large: 1,
  lagging: 2,
  resumed: 1,
  three: 3,
  four: 4,
  warned: 1,
};

const utf8 = (text: string) => new TextEncoder().encode(text);

interface Setting {
  readonly broker: DevBroker;
  readonly client: FelixClient;
  readonly felix: ConnectedFelix;
}

async function printed(felix: ConnectedFelix, line: string, input?: Input): Promise<string> {
  const { code, out, err } = await felix(line, input);
  assertEquals([code, err], [0, ""], line);
  return out;
}

async function refusal(felix: ConnectedFelix, line: string, input?: Input): Promise<string> {
  const { code, out, err } = await felix(line, input);
  assertEquals([code, out], [2, ""], `${line}: ${err}`);
  return err;
}

/** A time after every record so far, and before every later one. */
async function timeBetween(): Promise<string> {
  await sleep(5);
  const time = new Date().toISOString();
  await sleep(5);
  return time;
}

async function times({ client, felix }: Setting): Promise<void> {
  const stream = client.stream("timed");
  for (const shard of [0, 1]) await stream.publish(`old-${shard}`, { shard });
  const time = await timeBetween();
  await stream.publish("new", { shard: 0 });
  assertEquals(await printed(felix, `sub timed --from ${time} --count 1`), "new\n");
  assertEquals(await printed(felix, `stream read timed --from ${time}`), "new\n");
  assertEquals(await printed(felix, `stream read timed --until ${time}`), "old-0\nold-1\n");
  assertEquals(await printed(felix, "stream read timed --since 2h --count 2"), "old-0\nnew\n");
  assertEquals(await printed(felix, "stream read timed --since 2h --until 1h"), "");
  assertEquals(await printed(felix, `stream read timed --shard 0 --from 2 --until ${time}`), "");
  const offsets = async (line: string) => {
    const { positions } = JSON.parse(await printed(felix, `${line} --json`));
    return positions.map(({ offset }: { offset: number }) => offset);
  };
  assertEquals(await offsets("group create timed view --from 1d"), [0, 0]);
  assertEquals(await offsets(`group seek timed view ${time}`), [1, 1]);
  assertStringIncludes(await refusal(felix, "group seek timed view 2h"), "Confirm with --yes");
  assertEquals(await offsets("group seek timed view 2h --yes"), [0, 0]);
  for (const start of ["sub timed --from", "stream read timed --until", "group seek timed view"]) {
    assertStringIncludes(await refusal(felix, `${start} 2030-01-31T09:00`), "with a zone");
  }
  assertStringIncludes(await refusal(felix, "group seek timed view 2999-01-01T00:00Z"), "future");
  assertStringIncludes(await refusal(felix, "stream read timed --since 10"), "use --from");
  assertStringIncludes(await refusal(felix, "stream read timed --since 1h --until 2h"), "before");
  assertStringIncludes(await refusal(felix, "stream trim timed 2h --yes"), "is an offset");
}

async function contentOf(client: FelixClient, name: string, shard = 0) {
  const { records } = await client.stream(name).read({ shard });
  return records.map(({ payload, recordKey, headers }) => ({ payload, recordKey, headers }));
}

async function roundTrip({ client, felix }: Setting): Promise<void> {
  const source = client.stream("source");
  const binary = Uint8Array.of(0xFF, 0);
  const headers = [["type", "paid"], ["type", binary], ["__proto__", ""]] as const;
  await source.publish("\uFEFFa\r\nb", { shard: 0, subject: "orders.7", headers });
  await source.publish(binary, { shard: 1, recordKey: binary });
  await source.publishBatch(["", { payload: "c", recordKey: "" }], { shard: 1 });
  const lines = await printed(felix, "stream read source --json");
  const [first, second, third] = lines.trim().split("\n").map((line) => JSON.parse(line));
  assertEquals([first.subject, first.headers[0]], ["orders.7", { name: "type", value: "paid" }]);
  assertEquals(second.record_key_base64, binary.toBase64());
  assertEquals(Object.keys(third), ["shard", "offset", "time", "payload"]);
  const count = await printed(felix, "pub copy --records --keep-shards --idempotent --json", lines);
  assertEquals(count, '{"count":4}\n');
  for (const shard of [0, 1]) {
    assertEquals(await contentOf(client, "copy", shard), await contentOf(client, "source", shard));
  }
}

async function savedByEditors({ felix }: Setting): Promise<void> {
  const text = '\uFEFF{"payload":"ü","subject":null}\r\n\r\n  \n{"payload":"b","subject":"s.1"}';
  const utf16 = new Uint8Array(Uint16Array.from(text, (unit) => unit.charCodeAt(0)).buffer);
  for (const input of [text, utf16]) {
    assertEquals(await printed(felix, "pub edited --records", input), "published 2 records\n");
  }
  assertEquals(await printed(felix, "stream read edited"), "ü\nb\nü\nb\n");
  assertEquals(await printed(felix, "stream read edited --subject s.*"), "b\nb\n");
  assertEquals(await printed(felix, "pub edited --records"), "published 0 records\n");
  const tombstone = await refusal(felix, "pub edited --records", '{"payload":"","is_null":true}');
  assertStringIncludes(tombstone, "del(.producer_time, .is_null)");
}

async function badLines({ client, felix }: Setting): Promise<void> {
  const good = '{"payload":"a"}\n';
  const bad: [string | Uint8Array, string][] = [
    ["hello", "one JSON object"],
    [Uint8Array.of(0x22, 0xE4, 0x22), "UTF-8"],
    ['{"shard":1,"payload":"a"}', "broken has no shard 1"],
    ['{"payload":"a","headers":[{"name":"felix.kafka","value":""}]}', "reserved"],
  ];
  for (const [line, reason] of bad) {
    const bytes = typeof line === "string" ? utf8(line) : line;
    const input = Uint8Array.of(...utf8(`${good}\n${good}`), ...bytes, ...utf8(`\n${good}`));
    const message = await refusal(felix, "pub broken --records", input);
    assertMatch(message, /^line 4: .*\. Stored 2 records before it; continue from line 4$/);
    assertStringIncludes(message, reason);
  }
  assertEquals((await contentOf(client, "broken")).length, 2 * bad.length);
  assertStringIncludes(await refusal(felix, "pub copy --records", good), "it needs shard");
  const flags = "x,--whole,--raw,--key k,--shard 0,--header a=b,--subject s,--record-key k," +
    "--count 1,--ack none";
  for (const flag of flags.split(",")) {
    assertMatch(await refusal(felix, `pub broken --records ${flag}`, good), /^--records /);
  }
}

async function refusedImport({ broker }: Setting): Promise<void> {
  const token = await broker.mintToken([`stream.read:stream:${TENANT}/default/*`]);
  const { code, err } = await felixConnectedTo(broker, token)(
    "pub broken --records",
    '\n{"payload":"a"}\n{"payload":"b"}\n',
  );
  assertEquals(code, 4);
  assertMatch(err, /^line 2: .*any line up to 3\. Stored 0 records/);
}

async function largeInput({ client, felix }: Setting): Promise<void> {
  async function* input(): AsyncGenerator<Uint8Array> {
    yield utf8('{"payload":"a"}\n{"payload":"');
    assertEquals((await contentOf(client, "large")).length, 1, "stored before the input ends");
    // The line is longer than a frame, although its record is not.
    const piece = utf8("\\u0000".repeat(2 ** 20));
    for (let count = 0; count < 3; count++) yield piece;
    yield utf8('"}\n');
  }
  assertEquals(await printed(felix, "pub large --records", input()), "published 2 records\n");
}

async function oldestUnfinished({ broker, client, felix }: Setting): Promise<void> {
  const stream = client.stream("lagging");
  await printed(felix, "group create lagging all");
  await printed(felix, "group create lagging some --subject b");
  await stream.publish("first", { shard: 0, subject: "a" });
  await sleep(200);
  await stream.publish("second", { shard: 0, subject: "b" });
  const shardsOf = async (group: string, as = felix) =>
    JSON.parse(await printed(as, `group show lagging ${group} --age --json`)).shards;
  const showsAgeOf = async (group: string, record: StoredRecord | undefined): Promise<void> => {
    assert(record?.time);
    const minMs = Date.now() - record.time.getTime();
    const [busy, idle] = await shardsOf(group);
    const maxMs = Date.now() - record.time.getTime();
    const ageMs = busy.oldest_unfinished_ms ?? NaN;
    assert(ageMs >= minMs && ageMs <= maxMs, `${group}: ${ageMs}, not ${minMs} to ${maxMs}`);
    assertEquals(idle.oldest_unfinished_ms, null);
  };
  const [first, second] = (await stream.read({ shard: 0 })).records;
  await showsAgeOf("all", first);
  await showsAgeOf("some", second);
  assertMatch(
    await printed(felix, "group show lagging all --age"),
    / OLDEST_UNFINISHED\n.*s\n.* -\n$/,
  );
  assertMatch(await printed(felix, "group show lagging all"), / ATTEMPTS\n/);
  assertMatch(await printed(felix, "group list lagging"), / ATTEMPTS\n/);

  const token = await broker.mintToken([`group.read:stream:${TENANT}/default/*`]);
  const [unread] = await shardsOf("all", felixConnectedTo(broker, token));
  assertEquals([unread.lag, unread.oldest_unfinished_ms], [2, null]);

  await printed(felix, "stream trim lagging 1 --shard 0 --yes");
  await showsAgeOf("all", second);
}

async function outage({ broker, felix }: Setting): Promise<void> {
  let restarted: Promise<void> | undefined;
  async function* input(): AsyncGenerator<Uint8Array> {
    yield utf8('{"payload":"a"}\n');
    await broker.stop();
    restarted = sleep(20_000).then(() => broker.restart());
    yield utf8('{"payload":"b"}\n');
  }
  const { code, err } = await felix("pub resumed --records --idempotent", input());
  await restarted;
  assertEquals([code, err], [0, ""]);
  assertEquals(await printed(felix, "stream read resumed"), "a\nb\n");
}

async function guessedTime({ felix }: Setting): Promise<void> {
  assertStringIncludes(await refusal(felix, "stream read warned --since Jan/4"), "with a zone");
  await printed(felix, "stream read warned --since 2027-01-04T09:00");
  await printed(felix, "stream read warned --since 2027-01-04");
  const zoned = ["Mon, 04 Jan 2027 10:00:00 +0000", "Mon Jan  4 10:00:00 AM UTC 2027"];
  for (const since of [...zoned, new Date().toUTCString()]) {
    await printed(felix, `stream read warned --since ${since.replaceAll(" ", "\t")}`);
  }
}

async function foreignLines({ felix }: Setting): Promise<void> {
  const line = "pub warned --records";
  const kcat = '{"topic":"t","key":"k","offset":1,"payload":"a"}';
  assertStringIncludes(await refusal(felix, line, kcat), '["topic","key"] cannot be stored');
  assertEquals(await printed(felix, "stream read warned"), "");
  for (const text of ['{\n"payload": "a"\n}', '[{"payload":"a"}]']) {
    assertStringIncludes(await refusal(felix, line, text), "jq -c");
  }
  async function* gzip(): AsyncGenerator<Uint8Array> {
    yield* new Blob([kcat]).stream().pipeThrough(new CompressionStream("gzip"));
  }
  assertStringIncludes(await refusal(felix, line, gzip()), "zcat");
}

async function otherShards({ client, felix }: Setting): Promise<void> {
  for (let at = 0; at < 20; at++) await client.stream("three").publish("a", { subject: `s.${at}` });
  const lines = await printed(felix, "stream read three --json");
  assertStringIncludes(await refusal(felix, "pub four --records", lines), "--keep-shards");
  const routed = '{"shard":1,"payload":"published with a routing key"}';
  assertStringIncludes(await refusal(felix, "pub four --records", routed), "to shard 0");
  await printed(felix, "pub four --records --keep-shards", routed);
  assertStringIncludes(await refusal(felix, "pub four --keep-shards x"), "needs --records");
  await printed(felix, "pub four --records", lines.replaceAll(/"shard":\d,/g, ""));
  const four = client.stream("four");
  for (let at = 0; at < 20; at++) {
    // A page of one subject is refused if the subject has records in another shard.
    assert((await four.read({ subjects: [`s.${at}`] })).records.length > 0);
  }
  await printed(felix, "pub three --records", lines);
  await printed(felix, "pub three --records", lines.split("\n")[0]);
}

async function mistypedGroup({ client, felix }: Setting): Promise<void> {
  const seek = "group seek warned biling earliest --yes";
  const { code, err } = await felix(seek);
  assertEquals([code, await client.stream("warned").groups()], [5, []]);
  assertStringIncludes(err, "felix group create");
  await printed(felix, "group create warned biling");
  await printed(felix, seek);
  await printed(felix, "group create three begun --shard 0");
  await printed(felix, "group seek three begun latest --shard 1");
  await client.stream("warned").publish("stuck");
  await client.group("warned", "busy").poll();
  await printed(felix, "group seek warned busy latest");
}

Deno.test("commands on records", async (test) => {
  const streams = Object.entries(SHARDS).map(([name, shards]) => ({ name, shards, durable: true }));
  const catalog = { tenants: [{ id: TENANT, namespaces: [{ name: "default", streams }] }] };
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using client = await connectTo(broker);
  const steps = {
    "a position can be a time with a zone, or an age": times,
    "an export is imported with its shards, keys and headers": roundTrip,
    "an import accepts a byte order mark, CRLF and blank lines": savedByEditors,
    "an import stores the lines before a bad one, and names it": badLines,
    "an import that the broker refuses keeps its exit code": refusedImport,
    "an import stores while it reads, and takes the longest lines": largeInput,
    "--since refuses a time that it would have to guess": guessedTime,
    "an import refuses members that it would lose, and other formats": foreignLines,
    "an import refuses a line whose subject belongs in another shard": otherShards,
    "a seek refuses a group that does not exist": mistypedGroup,
    "group show has the age of the oldest unfinished record, if it may read": oldestUnfinished,
  };
  for (const [name, step] of Object.entries(steps)) {
    await test.step(name, () => step({ broker, client, felix: felixConnectedTo(broker) }));
  }
  await test.step({
    name: "an idempotent import continues after an outage",
    // A process restarts on another port.
    ignore: !IN_MEMORY,
    fn: () => outage({ broker, client, felix: felixConnectedTo(broker) }),
  });
});
