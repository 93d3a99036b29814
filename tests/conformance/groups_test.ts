// Consumer groups over the wire: responses, errors, permissions, and what survives a restart or
// kill (spec/wire.md §4.7, spec/semantics.md §8, §12).

import { assert, assertEquals } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import type { SharedTest } from "../support/one_broker.ts";
import { DevBroker } from "../support/servers.ts";
import { concat, frame, json, readJson } from "./frames.ts";
import { FULL_OFFER, RawConnection } from "./raw_client.ts";
import type { RawStream } from "./raw_client.ts";

type Message = Record<string, unknown>;

const scope = { tenant_id: "t1", namespace: "default", stream: "events", shard: 0, group: "g" };

function test(name: string, body: (broker: DevBroker) => Promise<void>, durable = true): void {
  Deno.test(name, async () => {
    await using broker = await DevBroker.start({ durable });
    await body(broker);
  });
}

/** Wraps a test so that the shared `scope` object names the test's namespace while it runs. */
function own(body: (broker: DevBroker) => Promise<void>): SharedTest {
  return async (broker, namespace) => {
    scope.namespace = namespace;
    await body(broker).finally(() => scope.namespace = "default");
  };
}

async function publish(stream: RawStream, ...payloads: string[]): Promise<void> {
  const { tenant_id, namespace, stream: name } = scope;
  const answer = await stream.ask({
    type: "publish_batch",
    tenant_id,
    namespace,
    stream: name,
    payloads: payloads.map(btoa),
    ack: "per_batch",
    request_id: 1,
  });
  assertEquals(answer["type"], "publish_ok", JSON.stringify(answer));
}

/** Sends a group request; returns a summary of the response, such as `ok` for `cache_ok`. */
async function ask(stream: RawStream, type: string, more: Message = {}): Promise<unknown> {
  const request: Message = { type: `group_${type}`, ...scope, request_id: 7, ...more };
  if (type === "poll") Object.assign(request, { max_records: 10, wait_ms: 0, ...more });
  const { request_id, ...answer } = await stream.ask(request);
  if (answer["type"] === "error") return `${answer["code"]} ${answer["retry"]}`;
  assertEquals(request_id, 7, JSON.stringify(answer));
  if (answer["type"] === "cache_ok") return "ok";
  if (answer["type"] !== "group_records") return answer;
  return (answer["records"] as Message[]).map(({ offset, payload, attempts, ...rest }) => {
    assertEquals(rest, {});
    return `${offset}=${atob(payload as string)}#${attempts}`;
  }).join(" ");
}

Deno.test("a group on an in-memory stream is refused, with advice", async () => {
  const streams = [{ name: "scratch", durable: false }];
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  const poll = { type: "group_poll", ...scope, stream: "scratch", max_records: 1, wait_ms: 0 };
  const { code, retry, message } = await stream.ask({ ...poll, request_id: 7 });
  assertEquals([code, retry], ["invalid_request", "fatal"]);
  assert(`${message}`.includes("create a durable stream"), `${message}`);
});

test("`claims` outlives `group_delete`, unless our client deletes the group", async (broker) => {
  const withStream = async (use: (stream: RawStream) => Promise<void>) => {
    await using connection = await RawConnection.connect(broker);
    await use(await connection.stream());
  };
  const claims = async (stream: RawStream) => (await ask(stream, "describe") as Message)["claims"];
  await withStream(async (stream) => {
    await publish(stream, "a");
    await ask(stream, "configure", { claims: "durable" });
    assertEquals(await ask(stream, "poll"), "0=a#1");
    await using client = await connectTo(broker);
    await client.queue("events", { group: "g" }).pause();
    assertEquals(await ask(stream, "delete"), { type: "group_deleted", existed: true });
    assertEquals(await ask(stream, "delete"), { type: "group_deleted", existed: false });
  });
  await broker.kill();
  await broker.restart();
  await withStream(async (stream) => {
    assertEquals(await claims(stream), "durable");
    assertEquals(await ask(stream, "poll"), "0=a#1", "the pause and the claim are gone");
    await using client = await connectTo(broker);
    assertEquals(await client.group("events", "g").delete(), true);
    assertEquals(await claims(stream), "leader");
  });
});

test("the requests before an oversize frame are answered before its refusal", async (broker) => {
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  const { shard: _, group: __, ...names } = scope;
  const record = { payloads: [btoa("a")], ack: "per_batch", request_id: 1 };
  const oversize = frame(0, new Uint8Array(0), { length: 16 * 1024 * 1024 + 1 });
  await stream.offer(concat(json({ type: "publish_batch", ...names, ...record }), oversize));
  const answers = (await stream.rest()).map((each) => readJson(each) as Message);
  assertEquals(answers.map(({ type, code }) => code ?? type), ["publish_ok", "limit_exceeded"]);
});

test("every group request works, and its state survives a restart", async (broker) => {
  {
    await using connection = await RawConnection.connect(broker);
    const stream = await connection.stream();
    await publish(stream, "a", "b", "c", "d", "e");
    assertEquals(await ask(stream, "poll"), "0=a#1 1=b#1 2=c#1 3=d#1 4=e#1");
    assertEquals(await ask(stream, "ack", { offset: 0 }), "ok");
    assertEquals(await ask(stream, "nack", { offset: 1, attempts: 1 }), "ok");
    assertEquals(await ask(stream, "nack", { offset: 1, attempts: 1 }), "stale_claim fatal");
    assertEquals(await ask(stream, "extend", { offset: 2, attempts: 1, extend_ms: 60_000 }), {
      type: "group_extended",
      visible_ms: 60_000,
    });
    assertEquals(await ask(stream, "dead_letter", { offset: 3 }), "ok");
    assertEquals(await ask(stream, "describe"), {
      type: "group_info",
      committed: 1,
      tail: 5,
      in_flight: 2,
      owed: 1,
      dead_letters: 1,
      claims: "leader",
    });
    assertEquals(await ask(stream, "ack", { offset: 5 }), "invalid_request fatal");
    assertEquals(await ask(stream, "poll"), "1=b#2");
    await stream.finish();
  }
  await broker.restart();
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  assertEquals(await ask(stream, "dead_letters"), { type: "group_dead_letter_list", offsets: [3] });
  assertEquals(await ask(stream, "poll", { max_records: 2 }), "1=b#2 2=c#1");
  assertEquals(await ask(stream, "seek", { start: "latest" }), {
    type: "group_position",
    offset: 5,
    moved: true,
  });
  assertEquals(await ask(stream, "redrive", { offset: 3 }), "ok");
  assertEquals(await ask(stream, "poll"), "3=d#1");
  assertEquals(await ask(stream, "dead_letter", { offset: 3 }), "ok");
  assertEquals(await ask(stream, "discard", { offset: 3 }), "ok");
  assertEquals(await ask(stream, "discard", { offset: 3 }), "invalid_request fatal");
  const deleted = { type: "group_deleted", existed: true };
  assertEquals(await ask(stream, "delete"), deleted);
  assertEquals(await ask(stream, "delete"), { ...deleted, existed: false });
});

test("acks survive a kill [QU6]", async (broker) => {
  const acked = new Set<number>();
  {
    await using connection = await RawConnection.connect(broker);
    const stream = await connection.stream();
    await publish(stream, ...Array.from({ length: 200 }, (_, at) => `${at}`));
    await ask(stream, "poll", { max_records: 1000 });
    const acks = Array.from(
      { length: 200 },
      (_, offset) => json({ type: "group_ack", ...scope, offset, request_id: offset }),
    );
    await stream.send(concat(...acks));
    while (acked.size < 100) acked.add((await stream.message())["request_id"] as number);
    await broker.kill();
  }
  await broker.restart();
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  const again = await ask(stream, "poll", { max_records: 1000 }) as string;
  const first = again === "" ? 200 : Number(again.split("=")[0]);
  assert(first >= acked.size, `${acked.size} were acked, ${first} is handed out again`);
});

const pollsWait = own(async (broker) => {
  await using publisher = await RawConnection.connect(broker);
  const control = await publisher.stream();
  const connections = () => broker.metric("felix_quic_connections");
  {
    await using gone = await RawConnection.connect(broker);
    const stream = await gone.stream();
    const request = {
      type: "group_poll",
      ...scope,
      max_records: 1,
      wait_ms: 30_000,
      request_id: 1,
    };
    await stream.send(json(request));
    await poll(async () => await connections() === 2, { what: "two connections" });
  }
  await poll(async () => await connections() === 1, { what: "the end of one" });
  await publish(control, "a");
  assertEquals(await ask(control, "poll"), "0=a#1");
  const waiting = ask(control, "poll", { wait_ms: 20_000 });
  await publish(await publisher.stream(), "b");
  assertEquals(await waiting, "1=b#1");
  const half = await publisher.stream();
  const longPoll = ask(half, "poll", { wait_ms: 30_000 });
  await half.finish();
  assertEquals(await longPoll, "", "a poll on a half-closed stream returns at once");
  assertEquals(await broker.metric("felix_group_in_flight"), 2);
});

test("a stopping broker answers pending polls", async (broker) => {
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  const waiting = ask(stream, "poll", { wait_ms: 30_000 });
  await ask(await connection.stream(), "describe");
  await broker.stop();
  assertEquals(await waiting, "");
});

const permissions = own(async (broker) => {
  const events = `t1/${scope.namespace}/events`;
  const tokens = {
    consumer: [`stream.subscribe:stream:${events}`],
    scoped: [`stream.subscribe:stream:${events}`, `group.consume:group:${events}/mine`],
    manager: [`group.manage:group:${events}/*`],
  };
  const results: Record<string, unknown[]> = {};
  for (const [name, permissions] of Object.entries(tokens)) {
    await using connection = await RawConnection.connect(broker);
    const token = await broker.mintToken(permissions);
    results[name] = [];
    for (
      const [type, group] of [["poll", "mine"], ["poll", "other"], ["delete", "mine"]] as const
    ) {
      const answer = await ask(await connection.stream(FULL_OFFER, token), type, { group });
      results[name].push(typeof answer === "string" ? answer : "ok");
    }
  }
  assertEquals(results, {
    consumer: ["", "", "forbidden fatal"],
    scoped: ["", "forbidden fatal", "forbidden fatal"],
    manager: ["forbidden fatal", "forbidden fatal", "ok"],
  });
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  assertEquals(await ask(stream, "poll", { stream: "nothing" }), "not_found retry_after");
  assertEquals(await ask(stream, "poll", { shard: 9 }), "invalid_request fatal");
  for (const consumer of ["", "x".repeat(129)]) {
    assertEquals(await ask(stream, "poll", { consumer }), "invalid_request fatal");
  }
  for (const group of ["", "a\u001fb"]) {
    assertEquals(await ask(stream, "ack", { group, offset: 0 }), "invalid_request fatal");
  }
});

const listed = own(async (broker) => {
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  const list = async (from: RawStream, body: unknown): Promise<Message> => {
    const answer = await from.ask({ type: "extension", name: "groups", request_id: 3, body });
    assertEquals([answer["type"], answer["request_id"]], ["extension", 3], JSON.stringify(answer));
    return answer["body"] as Message;
  };
  const { tenant_id, namespace, stream: name } = scope;
  const names = { tenant_id, namespace, stream: name };
  assertEquals(await list(stream, names), { groups: [] });
  await publish(stream, "a", "b");
  await ask(stream, "poll", { max_records: 1 });
  const groups = Array.from({ length: 600 }, (_, at) => `many ${String(at).padStart(3, "0")}`);
  for (const group of groups) await ask(stream, "seek", { group, start: "latest" });
  const page = await list(stream, names);
  const entries = page["groups"] as Message[];
  assertEquals([entries.length, entries[0]!["group"], page["next"]], [500, "g", "many 498"]);
  const { oldest_claim_ms, ...first } = entries[0]!;
  assert((oldest_claim_ms as number) > 0);
  assertEquals(first, {
    group: "g",
    shard: 0,
    committed: null,
    tail: 2,
    in_flight: 1,
    owed: 0,
    dead_letters: 0,
    highest_attempts: 1,
    waiting: 0,
  });
  const rest = await list(stream, { ...names, after: page["next"] });
  assertEquals([(rest["groups"] as Message[]).length, rest["next"]], [101, undefined]);
  const token = await broker.mintToken([`group.consume:group:t1/${namespace}/events/g`]);
  const scoped = await list(await connection.stream(FULL_OFFER, token), names);
  assertEquals((scoped["groups"] as Message[]).length, 1);
  const malformed = await stream.ask({ type: "extension", name: "groups", body: { stream: 7 } });
  assertEquals(malformed["code"], "invalid_request");
});

testsOnOneBroker("groups: waiting, permissions and lists", { durable: true }, {
  "a long poll waits for a record, but claims none after a disconnect [QU39, QU42]": pollsWait,
  "group requests need permission, a known shard and valid names [QU36, QU52, QU66]": permissions,
  "a stream's groups are listed to callers who may use them": listed,
});

test("without storage there are no groups [QU52]", async (broker) => {
  await using connection = await RawConnection.connect(broker);
  const { stream, answer: authOk } = await connection.authenticated();
  assertEquals((authOk["server_features"] as number) & 0x8, 0);
  const answer = await stream.ask({ type: "group_describe", ...scope, request_id: 1 });
  assertEquals(answer, { type: "unsupported", request_type: "group_describe", request_id: 1 });
}, false);
