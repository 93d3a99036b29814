// This repository's client and command on records that are more than a payload: keys, headers and
// publishers, commits, trims.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { CursorError, FelixError, OffsetMismatchError } from "@felix/client/errors";
import { connectTo, withClient } from "../support/dev_client.ts";
import { done, fails, felixAt } from "../support/felix_command.ts";
import type { Felix } from "../support/felix_command.ts";
import { needingPermissions, testsOnOneBroker } from "../support/one_broker.ts";
import type { DevBroker } from "../support/servers.ts";

const utf8 = (text: string) => new TextEncoder().encode(text);
const codeOf = async (call: Promise<unknown>) => (await assertRejects(() => call, FelixError)).code;

function felixOn(broker: DevBroker, namespace: string): Felix {
  return (line) => felixAt(broker)(`${line} -n ${namespace}`);
}

testsOnOneBroker("records", { durable: true, env: { FELIX_RECORD_PUBLISHERS: "true" } }, {
  "live and replayed records carry key, headers and publisher": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace, publishers: true, times: true });
    const events = client.stream("events");
    await using live = await events.subscribe({ end: 3n });
    await events.publishBatch([{ payload: "a", recordKey: "k", headers: { h: "1" } }, "b"]);
    await using producer = await events.producer();
    await producer.publish("c", { key: "routed", headers: { h: "2" } });
    const { publisher } = (await events.read()).records[0]!;
    assert(publisher);
    assertEquals((await events.group("g").poll())[0]!.publisher, publisher);
    for (const subscription of [live, await events.subscribe({ end: 3n })]) {
      const all = await Array.fromAsync(subscription);
      assertEquals(all.map((event) => [event.text(), event.recordKey, event.header("h")]), [
        ["a", utf8("k"), "1"],
        ["b", undefined, undefined],
        ["c", undefined, "2"],
      ]);
      assert(all.every((event) => event.publisher === publisher && event.time !== undefined));
    }
  },

  "keys and headers work with explicit shards, conditional publishes and reads": needingPermissions(
    async (broker) => {
      await using client = await connectTo(broker);
      const wide = client.stream("wide");
      const fields = (text: string) => ({ shard: 5, recordKey: text, headers: { h: text } });
      await wide.publish("a", fields("a"));
      await (await wide.producer()).publish("b", fields("b"));
      await wide.publish("c", { ...fields("c"), expectedOffset: 2n });
      await wide.publish("d", { ...fields("d"), delayMs: 1 });
      await Array.fromAsync(await wide.subscribe({ shard: 5, end: 4n }));
      const { records } = await wide.read({ shard: 5 });
      assertEquals<unknown>(
        records.map(({ recordKey, headers }) => [recordKey, headers]),
        [..."abcd"].map((text) => [utf8(text), [["h", utf8(text)]]]),
      );
      assertEquals(records[0]!.header("h"), "a");
      assertEquals((await wide.read({ shard: 5, maxBytes: 10 })).records.length, 1);
    },
  ),

  "records go to the requested shard": needingPermissions(async (broker) => {
    await using client = await connectTo(broker);
    const wide = client.stream("wide");
    await using subscription = await wide.subscribe({ shard: 1, end: 4n });
    await wide.publish("a", { shard: 1, ack: "none" });
    await wide.publish("b", { shard: 1 });
    await (await wide.producer()).publish("c", { shard: 1 });
    await done(felixOn(broker, broker.namespace), "pub wide d --shard 1");
    assertEquals(await Array.fromAsync(subscription, (event) => event.text()), [..."abcd"]);
    assertEquals(await codeOf(wide.publish("e", { shard: 999 })), "invalid_request");
  }),

  "stream.commit() stores a record and key-value state together": withClient(async (client) => {
    const events = client.stream("events");
    await events.commit("made", { key: "e", changes: { a: "1", b: "2" } });
    const second = () =>
      events.commit("cut", { changes: new Map([["b", null]]), expectedOffset: 1n });
    assertEquals(await second(), { offset: 1n, shard: 0 });
    assertEquals((await assertRejects(second, OffsetMismatchError)).tail, 2n);
    const a = await events.state("a", { key: "e" });
    assertEquals([a.text(), a.version, a.asOf], ["1", 0n, 1n]);
    assertEquals((await events.state("b")).value, null);
    assertEquals(await codeOf(events.trim(1n, { expectedOffset: 2n })), "stream_has_commits");
    assertEquals(await codeOf(events.trim(1n, undefined as never)), "invalid_argument");
    assertEquals(await codeOf(client.stream("passing").commit("e")), "invalid_request");
  }),

  "a read of trimmed offsets fails and reports the oldest offset": withClient(async (client) => {
    const events = client.stream("events");
    await events.publishBatch(["a", "b", "c"]);
    const group = events.group("g");
    for (const claim of await group.poll({ maxRecords: 3 })) await claim.deadLetter();
    assertEquals(await events.trim(2n, { expectedOffset: 3n, headers: "note" }), {
      offset: 3n,
      oldest: 2n,
    });
    for (const late of [() => events.read({ from: 0n }), () => events.subscribe({ start: 0n })]) {
      const { available, trimHeaders } = await assertRejects(late, CursorError);
      assertEquals([available, trimHeaders], [2n, utf8("note")]);
    }
    for (const rest of [group.readDeadLetters(), await events.subscribe({ end: 4n })]) {
      const texts = [];
      for await (const record of rest) texts.push(record.text());
      assertEquals(texts, ["c"]);
    }
  }),

  "the CLI publishes and reads by subject": needingPermissions(async (broker, namespace) => {
    const felix = felixOn(broker, namespace);
    for (const name of ["a.1", "b.1", "c"]) {
      await done(felix, `pub events ${name} --subject ${name}`);
    }
    const filters = "--subject a.* --subject c";
    assertEquals(await done(felix, `sub events --from 0 --count 2 ${filters}`), "a.1\nc\n");
    assertEquals(await done(felix, `stream read events ${filters}`), "a.1\nc\n");
    await fails(felix, 2, "sub events --subject a..b");
  }),

  "the CLI publishes headers and trims a stream": needingPermissions(async (broker, namespace) => {
    const felix = felixOn(broker, namespace);
    await done(felix, "pub events a --count 3 --header h=1=2 --header h= --record-key k");
    const { headers, record_key } = JSON.parse(
      await done(felix, "sub events --from 0 --count 1 --json"),
    );
    assertEquals([record_key, headers], ["k", [{ name: "h", value: "1=2" }, {
      name: "h",
      value: "",
    }]]);
    await fails(felix, 2, "pub events a --header h");
    await fails(felix, 2, "stream trim events 2");
    await fails(felix, 4, "stream trim events 2 --expect 2 --yes");
    assertEquals(await done(felix, "stream trim events 2 --yes"), "events begins at 0:2\n");
    await done(felix, "pub events b");
    assertEquals(await done(felix, "stream read events --offsets"), "0:2\ta\n0:4\tb\n");
    assertEquals(await done(felix, "stream read events --from 3 --count 1"), "b\n");
  }),

  "the CLI commits and reads key-value state": needingPermissions(async (broker, namespace) => {
    const felix = felixOn(broker, namespace);
    assertEquals(await done(felix, "stream commit events e --put a=1 --put b=2"), "0\n");
    assertEquals(await done(felix, "stream commit events f --delete b --expect 1"), "1\n");
    assertEquals(await done(felix, "stream state events a --key k"), "1\n");
    await fails(felix, 5, "stream state events b");
    await fails(felix, 4, "stream commit events g --expect 1");
    await fails(felix, 2, "stream commit events g --put a=1 --delete a");
  }),
});
