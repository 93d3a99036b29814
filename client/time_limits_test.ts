// Every call ends at its own timeout, whatever it is waiting for. All other timeouts are minutes
// here, so a call that obeys the wrong one fails the test.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { FEATURE_IDEMPOTENT_PRODUCER, FEATURE_SHARD_OWNERS, FEATURE_TOPOLOGY } from "@felix/wire";
import type { Transport } from "@felix/transport";
import type { FelixClient } from "./client_types.ts";
import { ConnectionError, OutcomeUnknownError, TimeoutError } from "./errors/classes.ts";
import type { ConnectOptions } from "./config/options.ts";
import { connectTo, until } from "./testing/fixture.ts";
import {
  DEFAULT_FEATURES,
  memoryTransport,
  ScriptedBroker,
} from "../tests/scripted/scripted_broker.ts";
import type { Script } from "../tests/scripted/scripted_broker.ts";
import type { TokenProvider } from "./token/token_provider.ts";
import type { CallOptions } from "./types.ts";
import { test } from "../tests/scripted/virtual_time.ts";

const MINUTES = 300_000;
const DEADLINE_MS = 30_000;
const SLOW: Partial<ConnectOptions> = { dialTimeoutMs: MINUTES, requestTimeoutMs: MINUTES };
const FEATURES = (DEFAULT_FEATURES | FEATURE_IDEMPOTENT_PRODUCER | FEATURE_SHARD_OWNERS |
  FEATURE_TOPOLOGY) >>> 0;

/** Every kind of call. */
const CALLS: Record<string, (client: FelixClient, options: CallOptions) => Promise<unknown>> = {
  publish: (client, options) => client.stream("orders").publish("x", options),
  publishBatch: (client, options) => client.stream("orders").publishBatch(["x", "y"], options),
  producer: (client, options) => client.stream("orders").producer(options),
  routing: (client, options) => client.stream("orders").routing(options),
  groups: (client, options) => client.stream("orders").groups(options),
  subscribe: (client, options) => client.stream("orders").subscribe(options),
  "cache.get": (client, options) => client.cache("sessions").get("k", options),
  "cache.put": (client, options) => client.cache("sessions").put("k", "v", options),
  "cache.delete": (client, options) => client.cache("sessions").delete("k", options),
  "cache.shards": (client, options) => client.cache("sessions").shards(options),
  "cache.watch": (client, options) => client.cache("sessions").watch({ key: "k", ...options }),
  "cache.mirror": (client, options) => client.cache("sessions").mirror({ prefix: "", ...options }),
  "counter.add": (client, options) => client.counters("sessions").add("k", 1, options),
  "counter.get": (client, options) => client.counters("sessions").get("k", options),
  "group.poll": (client, options) => client.group("orders", "g").poll(options),
  "group.describe": (client, options) => client.group("orders", "g").describe(options),
  "group.seek": (client, options) => client.group("orders", "g").seek("earliest", options),
  "group.deadLetters": (client, options) => client.group("orders", "g").deadLetters(options),
  shardOwners: (client, options) => client.shardOwners("stream", "orders", options),
  refreshTopology: (client, options) => client.refreshTopology(options),
};

/** A fault that stalls the client's second connection, injected by script, transport or token. */
interface Phase {
  readonly script?: Script;
  readonly transport?: Transport;
  readonly token?: TokenProvider;
}

const never = <Value>(): Promise<Value> => new Promise(() => undefined);

/** The faults by name; each takes effect once `isOn` returns true. */
function phases(isOn: () => boolean): Record<string, Phase> {
  const refuse: Script["message"] = (stream) => {
    if (isOn()) stream.refuse("overloaded", "retry_after");
    return isOn();
  };
  return {
    "a name or a handshake": {
      transport: {
        ...memoryTransport,
        connect: (options) =>
          isOn()
            ? new Promise((_, reject) => {
              options.signal?.addEventListener("abort", () => reject(options.signal!.reason));
            })
            : memoryTransport.connect(options),
      },
    },
    authentication: { script: { auth: isOn } },
    "a token": { token: { token: () => isOn() ? never() : Promise.resolve("a-token") } },
    "an answer": { script: { message: isOn, publish: isOn } },
    "the next attempt": {
      script: {
        message: refuse,
        publish(stream, { requestId }) {
          if (isOn()) stream.refusePublish(requestId, "overloaded", "retry_after");
          return isOn();
        },
      },
    },
  };
}

for (const name of Object.keys(phases(() => false))) {
  test(`a call that waits for ${name} ends at its own timeout`, async () => {
    let isOn = false;
    const { script = {}, transport, token } = phases(() => isOn)[name]!;
    await using broker = await ScriptedBroker.start(script, { features: FEATURES });
    await using client = await connectTo(broker, {
      ...SLOW,
      discovery: false,
      reconnect: { attempts: 1000, backoffMs: MINUTES, maxBackoffMs: MINUTES },
      ...(transport === undefined ? {} : { transport }),
      ...(token === undefined ? {} : { token }),
    });
    isOn = true;
    broker.drop();
    await until(() => client.connections().length === 0);
    const late = new Set(Object.keys(CALLS));
    const codes = new Set<string>();
    const ending = Object.entries(CALLS).map(async ([call, run]) => {
      const error = await run(client, { timeoutMs: 200 }).then(() => null, (error) => error);
      codes.add(error?.code ?? `${call} succeeded`);
      late.delete(call);
    });
    let timer: ReturnType<typeof setTimeout> | undefined;
    const deadline = new Promise((resolve) => timer = setTimeout(resolve, DEADLINE_MS));
    await Promise.race([Promise.all(ending), deadline]);
    clearTimeout(timer);
    assertEquals([...late], []);
    assert(
      [...codes].every((code) => code === "timeout" || code === "outcome_unknown"),
      `${[...codes]}`,
    );
  });
}

test("a timeout above 2^31 ms does not overflow and fire at once", async () => {
  await using broker = await ScriptedBroker.start({}, { features: FEATURES });
  const weeks = { timeoutMs: 2 ** 31 + 1 };
  await using client = await connectTo(broker, {
    ...weeks,
    dialTimeoutMs: 2 ** 32,
    requestTimeoutMs: 2 ** 33,
  });
  const late: string[] = [];
  for (const [call, run] of Object.entries(CALLS)) {
    if (call === "group.poll") broker.memory.fill("orders", ["x"]);
    const error = await run(client, weeks).then(() => null, (error) => error);
    if (error instanceof TimeoutError || error instanceof OutcomeUnknownError) late.push(call);
  }
  assertEquals(late, []);
  const worker = client.group("orders", "w").consume(async () => {
    running = true;
    await held;
    finished = true;
  }, { drainMs: weeks.timeoutMs });
  const { promise: held, resolve: letGo } = Promise.withResolvers<void>();
  let running = false;
  let finished = false;
  await until(() => running);
  const stopped = worker.stop().then(() => finished);
  await new Promise((resolve) => setTimeout(resolve, 20));
  letGo();
  assertEquals(await stopped, true);
});

/** Addresses at which nothing responds. */
const SILENT = ["127.0.0.1:1", "127.0.0.1:2"];

test("connect obeys its own timeout and reports each broker's failure", async () => {
  await using broker = await ScriptedBroker.start();
  const attempt = (options: Partial<ConnectOptions>) =>
    connectTo(broker, { addresses: SILENT, ...SLOW, ...options });
  const late = await assertRejects(() => attempt({ timeoutMs: 400 }), TimeoutError, "400 ms");
  for (const address of SILENT) {
    assert(late.message.includes(`${address} has not answered yet`), late.message);
  }
  assertEquals(late.retryable, true);
  const stop = AbortSignal.timeout(100);
  await assertRejects(() => attempt({ signal: stop }), DOMException);
  const patient = { dialTimeoutMs: 200, requestTimeoutMs: 50, reconnect: { attempts: 2 } };
  const failed = await assertRejects(
    () => attempt(patient),
    ConnectionError,
    "no broker could be reached",
  );
  for (const address of SILENT) {
    assert(failed.message.includes(`${address} did not answer within 200 ms`), failed.message);
  }
  assertEquals(failed.retryable, true);
});

test("a silent broker does not stop the client from trying the next one", async () => {
  await using broker = await ScriptedBroker.start();
  const addresses = [SILENT[0]!, broker.address];
  await using client = await connectTo(broker, { addresses, ...SLOW, timeoutMs: DEADLINE_MS });
  assertEquals((await client.stream("orders").publish("x")).broker, broker.address);
});

test("connect uses the first broker that authenticates it, and closes the rest", async () => {
  const { promise: faster, resolve: goOn } = Promise.withResolvers<void>();
  await using slow = await ScriptedBroker.start({ auth: () => faster.then(() => false) });
  await using fast = await ScriptedBroker.start();
  await using client = await connectTo([slow, fast], SLOW);
  goOn();
  await until(() => slow.auths.length === 1);
  await until(() => slow.open.length === 0, "the end of the slower connection");
  assertEquals(client.connections().map(({ broker }) => broker), [fast.address]);
});
