// Sends each member of each interface at its limit and at a hundred times that, to servers with a
// small heap. Rule: what is beyond a limit is refused, and another client's calls continue. The
// seed chooses the request in which a member is sent, and the order.

import { MAX_RECORD_BYTES } from "@felix/wire";
import { assert, assertEquals, assertLess, assertRejects } from "@std/assert";
import fc from "fast-check";
import { concat, frame, json, publishBody, readJson, uint } from "../../conformance/frames.ts";
import { RawConnection } from "../../conformance/raw_client.ts";
import { apiOf, callerOf } from "../../http/api.ts";
import { KafkaClient, KafkaClosed } from "../../kafka/client.ts";
import { connectTo } from "../../support/dev_client.ts";
import { sleep } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { bodyMembers, type Member, nativeMembers } from "../../support/request_members.ts";
import {
  APIS,
  MAX_REQUEST_ELEMENTS,
  MAX_STRING_BYTES,
  openApiDocument,
} from "../../support/request_tables.ts";
import { TEST_SEED } from "../../support/seed.ts";
import { DevBroker } from "../../support/servers.ts";
import { LocalControlPlane } from "../local_control_plane.ts";

const env = { DENO_V8_FLAGS: "--max-old-space-size=256", FELIX_WEB_PLAINTEXT: "true" };
/** Whatever its limit, a member must fit into a frame to be looked at. */
const MAX_SIZE = {
  text: 15_000_000,
  json: 15_000_000,
  bytes: 11_000_000,
  list: 1_000_000,
  map: 500_000,
};

/** Each path once, at its limit and far beyond it. */
async function* trials(
  members: Member[],
): AsyncGenerator<[Member, size: number, isBeyond: boolean]> {
  const order = fc.shuffledSubarray(members, { minLength: members.length });
  const [shuffled] = await fc.sample(order, { seed: TEST_SEED, numRuns: 1 });
  for (const member of new Map(shuffled!.map((each) => [each.kind + each.path, each])).values()) {
    const max = member.max ?? MAX_RECORD_BYTES;
    yield [member, max, false];
    yield [member, Math.min(100 * max, MAX_SIZE[member.kind]), true];
  }
}

/** Repeats `call` while `run` lasts. No call may fail, and the longest is printed. */
async function beside(
  call: () => Promise<unknown>,
  run: (note: (text: string) => void) => Promise<void>,
) {
  let isRunning = true;
  let current = "";
  let longest = { ms: 0, during: "" };
  const calls = (async () => {
    while (isRunning) {
      const [startedMs, during] = [performance.now(), current];
      await call();
      const ms = Math.round(performance.now() - startedMs);
      if (ms > longest.ms) longest = { ms, during: `${during}, ${current}` };
      await sleep(10);
    }
  })();
  await Promise.all([calls, run((text) => current = text).finally(() => isRunning = false)]);
  print(`seed ${TEST_SEED}: the longest call took ${longest.ms} ms, beside ${longest.during}`);
}

async function besideClient(broker: DevBroker, run: Parameters<typeof beside>[1]): Promise<void> {
  await using other = await connectTo(broker, { transport: "tcp" });
  await beside(() => other.cache("sessions").get("other"), run);
  assert(broker.alive);
}

Deno.test("the largest native requests harm no other client", async () => {
  await using broker = await DevBroker.start({ durable: true, env });
  await besideClient(broker, async (note) => {
    await using connection = await RawConnection.connect(broker);
    for await (const [{ request, path, build }, size, isBeyond] of trials(nativeMembers())) {
      const trial = `${request} ${path} of ${size}`;
      note(trial);
      const stream = await connection.stream();
      await stream.offer(json(build(size)));
      await stream.finish();
      const response = await stream.next(trial).catch(() => null);
      stream.cancel();
      if (!isBeyond || response === null) continue;
      assertLess(response.payload.length, 10_000, `${trial}: the response repeats it`);
      const { type } = readJson(response);
      assert(["error", "publish_error", "unsupported"].includes(`${type}`), `${trial}: ${type}`);
    }
    note("a binary batch of three million records");
    const stream = await connection.stream();
    const beforeCount = publishBody({ payloads: [] }).slice(0, -4);
    const empties = concat(uint(3_000_000, 4), new Uint8Array(4 * 3_000_000));
    await stream.send(frame(0x0009, concat(uint(1, 8), uint(1, 1), beforeCount, empties)));
    assert(new TextDecoder().decode((await stream.frame()).payload).includes("send smaller"));
  });
});

Deno.test("the largest HTTP requests harm no other client", async () => {
  await using broker = await DevBroker.start({ durable: true, env });
  const api = apiOf(broker);
  await besideClient(broker, async (note) => {
    const members = bodyMembers(openApiDocument("1"));
    for await (const [{ request, path, build }, size, isBeyond] of trials(members)) {
      const trial = `${request} ${path} of ${size}`;
      note(trial);
      const line = request.replace("/v1/", "").replace("{cache}", "sessions")
        .replace(/{(stream|queue)}/, "events").replaceAll(/{\w+}/g, "a");
      const body = JSON.stringify(build(size));
      // The server may close the connection before it has received a body that it refuses.
      if (body.length > 16_000_000) continue;
      const { status } = await api(line, body);
      // A standalone broker creates no tokens, and says so with 501.
      assert(
        (status < 500 || status === 501) && (!isBeyond || status >= 400),
        `${trial}: ${status}`,
      );
    }
  });
});

Deno.test("the largest requests to a control plane harm no other client", async () => {
  await using plane = await LocalControlPlane.start(env);
  const api = callerOf(plane.api, `Bearer ${await plane.token()}`);
  const members = bodyMembers((await api("GET openapi.json")).json);
  const other = async () => assertEquals((await api("GET tenants")).status, 200);
  await beside(other, async (note) => {
    for await (const [{ request, path, build }, wanted, isBeyond] of trials(members)) {
      let size = wanted;
      while (JSON.stringify(build(size)).length > 2_000_000) size >>= 1;
      const trial = `${request} ${path} of ${size}`;
      note(trial);
      const line = request.replace("/v1/", "").replace("{tenant}", "t1").replaceAll(/{\w+}/g, "a");
      const { status } = await api(line, build(size));
      assert(status < 500 && (!isBeyond || size < wanted || status >= 400), `${trial}: ${status}`);
    }
  });
});

type KafkaField = (typeof APIS)[number]["request"][number];

/** The arrays and strings among `fields` in `version`. Each builds the body of its request. */
function kafkaMembers(request: string, fields: readonly KafkaField[], version: number): Member[] {
  return fields.filter((each) => each.minVersion <= version && version <= each.maxVersion)
    .flatMap(({ name, type, isArray }): Member[] => {
      const within = (value: unknown) => ({ [name]: isArray ? [value] : value });
      const inner = typeof type === "string" ? [] : kafkaMembers(request, type, version);
      const members = inner.map((each) => {
        const build = (size: number) => within(each.build(size));
        return { ...each, path: `${name}.${each.path}`, build };
      });
      const own = { request, path: name, isDefault: true };
      if (type === "string") {
        const build = (size: number) => within("x".repeat(size));
        members.push({ ...own, kind: "text", max: MAX_STRING_BYTES, build });
      }
      if (isArray) {
        const elements: Record<string, unknown> = { string: "x", uuid: new Uint8Array(16) };
        const element = typeof type === "string" ? elements[type] ?? 0 : {};
        const build = (size: number) => ({ [name]: Array(size).fill(element) });
        // The arrays around this one count too.
        members.push({ ...own, kind: "list", max: MAX_REQUEST_ELEMENTS - 3, build });
      }
      return members;
    });
}

Deno.test("the largest Kafka requests harm no other client", async () => {
  const listening = { ...env, FELIX_KAFKA_LISTEN: "127.0.0.1:0" };
  await using broker = await DevBroker.start({ durable: true, env: listening });
  const members = APIS.flatMap(({ name, request, maxVersion }) =>
    kafkaMembers(name, request, maxVersion)
  );
  await besideClient(broker, async (note) => {
    for await (const [{ request, path, kind, build }, size, isBeyond] of trials(members)) {
      // No client can encode a longer string.
      if (isBeyond && kind === "text") continue;
      const trial = `${request} ${path} of ${size}`;
      note(trial);
      await using client = await KafkaClient.connect(broker.kafka, broker.ca);
      await client.login("t1", broker.token);
      const body = { acks: 1, ...build(size) };
      const isClosed = await client.ask(request as never, body as never).then(
        () => false,
        (error) => error instanceof KafkaClosed || Promise.reject(error),
      );
      assert(isClosed || !isBeyond, trial);
    }
  });
});

Deno.test("a record or job has at most 1,024 headers", async () => {
  await using broker = await DevBroker.start({ durable: true, env });
  await using client = await connectTo(broker);
  const headersOf = (length: number) =>
    Object.fromEntries(Array.from({ length }, (_, at) => [`h${at}`, ""]));
  const [events, queue] = [client.stream("events"), client.queue("wide")];
  const { offset } = await events.publish("", { headers: headersOf(1024) });
  const headers = headersOf(1025);
  for (
    const write of [
      () => events.publish("", { headers }),
      () => events.publish("", { headers, id: 1 }),
      () => events.publish("", { headers, expectedOffset: offset! + 1n }),
      () => queue.add(0, { headers }),
    ]
  ) await assertRejects(write, Error, "more than 1024 headers");
});
