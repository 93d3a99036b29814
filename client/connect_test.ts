// Connecting: order of addresses, terminal errors, validation, tokens, TLS (spec/client.md §3, §14,
// §23 traps 1 to 3 and 13).

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { connect } from "./client.ts";
import { AuthError, ConnectionError, InvalidArgumentError } from "./errors/classes.ts";
import type { ConnectOptions } from "./config/options.ts";
import { refreshingToken } from "./token/refreshing_token.ts";
import { connectTo, until } from "./testing/fixture.ts";
import { memoryTransport, ScriptedBroker } from "../tests/scripted/scripted_broker.ts";
import { test } from "../tests/scripted/virtual_time.ts";

/** An address whose port is closed. */
async function deadAddress(): Promise<string> {
  const broker = await ScriptedBroker.start();
  const { address } = broker;
  await broker.stop();
  return address;
}

/** Starts a broker that refuses every token for which `isValid` is false. */
function accepting(isValid: (token: string) => boolean): Promise<ScriptedBroker> {
  return ScriptedBroker.start({
    auth(stream, { token }) {
      if (isValid(token)) return false;
      stream.refuse("unauthenticated", "fatal", "auth failed");
      stream.finish();
      return true;
    },
  });
}

test("connect opens one connection with one authenticated stream", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker, { tenant: "acme" });
  assertEquals(broker.connections.length, 1);
  assertEquals(broker.auths.map((auth) => [auth.tenant_id, auth.token]), [["acme", "a-token"]]);
  assertEquals(client.tenant, "acme");
  assertEquals(client.endpoints(), [broker.address]);
  const [connection] = client.connections();
  assertEquals(connection?.broker, broker.address);
  assertEquals(connection?.state, "open");
  assert(client.supports("cacheDelete"));
  assert(!client.supports("topology"));
});

test("a dead first address does not prevent using the second", async () => {
  await using broker = await ScriptedBroker.start();
  const dead = await deadAddress();
  await using client = await connectTo(broker, {
    addresses: `${dead},${broker.address}`,
    dialTimeoutMs: 300,
  });
  assertEquals((await client.stream("orders").publish("x")).broker, broker.address);
  assertEquals(client.endpoints(), [dead, broker.address]);
});

test("without a reachable broker, connect fails after the allowed attempts", async () => {
  const dead = await deadAddress();
  let failures = 0;
  const error = await assertRejects(() =>
    connect({
      addresses: dead,
      tenant: "t1",
      token: "x",
      transport: memoryTransport,
      dialTimeoutMs: 150,
      reconnect: { attempts: 2, backoffMs: 1 },
      hooks: { onRetry: () => failures++ },
    }), ConnectionError);
  assertEquals(error.code, "connection");
  assertEquals(error.phase, "dial");
  assert(error.retryable);
  assertEquals(failures, 1);
});

test("a refused token is terminal: one auth, no retry", async () => {
  let auths = 0;
  await using broker = await accepting(() => {
    auths++;
    return false;
  });
  const error = await assertRejects(() => connectTo(broker), AuthError);
  assertEquals(error.code, "unauthenticated");
  assertEquals(auths, 1);
  assert(!error.message.includes("a-token"));
});

test("a token that is too long is refused at once, with its size", async () => {
  await using broker = await ScriptedBroker.start();
  const token = "x".repeat(70_000);
  const error = await assertRejects(() => connectTo(broker, { token }), AuthError, "70000");
  assert(error.message.includes("65536") && !error.message.includes("xxx"), error.message);
  assertEquals([error.retryable, broker.auths], [false, []]);
  await using _client = await connectTo(broker, { token: "x".repeat(60_000) });
});

test("white space around a token is trimmed", async () => {
  await using broker = await ScriptedBroker.start();
  for (const token of ["kept\n", () => " kept\r\n", { token: () => Promise.resolve("kept ") }]) {
    await using _client = await connectTo(broker, { token });
  }
  assertEquals(broker.auths.map(({ token }) => token), ["kept", "kept", "kept"]);
});

test("a token refused at connect is refreshed and resent on that connection", async () => {
  await using broker = await accepting((token) => token !== "old");
  const token = refreshingToken({ initial: "old", fetch: () => Promise.resolve("new") });
  await using client = await connectTo(broker, { token });
  assertEquals(broker.connections.length, 1);
  assertEquals(broker.auths.map((auth) => auth.token), ["new"]);
  assert(!client.closed);
});

test("a token refused after connecting is refreshed once, and the call succeeds", async () => {
  let valid = "one";
  await using broker = await accepting((token) => token === valid);
  let calls = 0;
  const refreshed: unknown[] = [];
  await using client = await connectTo(broker, {
    token: () => {
      calls++;
      return Promise.resolve(valid);
    },
    hooks: { onTokenRefresh: (info) => refreshed.push(info) },
  });
  await client.stream("orders").publish("x");
  valid = "two";
  await using subscription = await client.stream("orders").subscribe();
  assert(!subscription.closed);
  assertEquals(calls, 2);
  assertEquals(refreshed.length, 2);
  assertEquals(client.metrics().tokenRefreshes, 2n);
});

test("a plain `ok` response to auth means that the broker has no features", async () => {
  await using broker = await ScriptedBroker.start({
    auth(stream) {
      stream.send({ type: "ok" });
      return true;
    },
  });
  await using client = await connectTo(broker);
  assert(!client.supports("errorCodes"));
  assertEquals((await client.stream("orders").publish("x")).offset, 0n);
  await assertRejects(() => client.cache("sessions").delete("k"));
});

test("an invalid response to auth fails the connection", async () => {
  await using broker = await ScriptedBroker.start({
    auth(stream) {
      stream.raw(new TextEncoder().encode("HTTP/1.1 400 Bad Request\r\n\r\n"));
      return true;
    },
  });
  const error = await assertRejects(() => connectTo(broker, { reconnect: { attempts: 1 } }));
  assertEquals((error as { code?: string }).code, "protocol");
});

test("an unanswered auth fails at the dial timeout", async () => {
  await using broker = await ScriptedBroker.start({ auth: () => true });
  const options: Partial<ConnectOptions> = { dialTimeoutMs: 2000, reconnect: { attempts: 1 } };
  const error = await assertRejects(() => connectTo(broker, options), ConnectionError);
  assertEquals(error.phase, "auth");
});

test("connect can be aborted", async () => {
  await using broker = await ScriptedBroker.start({ auth: () => true });
  const abort = new AbortController();
  const reason = new Error("not today");
  const connecting = connectTo(broker, { signal: abort.signal });
  await until(() => broker.connections.length > 0);
  abort.abort(reason);
  assertEquals(await assertRejects(() => connecting), reason);
});

test("connections are spread over the ports that a broker advertises", async () => {
  await using other = await ScriptedBroker.start();
  await using broker = await ScriptedBroker.start({}, { listenerPorts: [other.port] });
  other.advertised.listenerPorts = [broker.port];
  await using client = await connectTo(broker);
  await client.cache("sessions").put("k", "v");
  await using _subscription = await client.stream("orders").subscribe();
  assertEquals(broker.connections.length + other.connections.length, 3);
  assert(other.connections.length > 0);
});

test("with `pools.eager`, connect opens cache, event and publish connections", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker, { pools: { eager: true } });
  const roles = client.connections().map(({ role }) => role).sort();
  assertEquals(roles, ["cache", "event", "publish"]);
});

test("with pool topology `shared`, all kinds of calls use one connection", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker, { pools: { topology: "shared" } });
  await client.stream("orders").publish("x");
  await client.cache("sessions").put("k", "v");
  await using _subscription = await client.stream("orders").subscribe();
  assertEquals(broker.connections.length, 1);
  assertEquals(client.connections().map(({ role }) => role), ["shared"]);
});

test("options are checked before anything is dialled", async () => {
  const good: ConnectOptions = { addresses: "h:1", tenant: "t", token: "x" };
  const wrong: Partial<ConnectOptions>[] = [
    { addresses: [] },
    { addresses: undefined as never },
    { addresses: "h:99999" },
    { tenant: "" },
    { namespace: "" },
    { token: "" },
    { requestTimeoutMs: -1 },
    { maxFrameBytes: 1 },
    { pools: { cache: { connections: 0 } } },
    { limits: { publishInflightBytes: -5 } },
    { reconnect: { attempts: 0 } },
    { reconnect: { backoffMs: -1 } },
    { publish: { ack: "maybe" as "none" } },
  ];
  for (const options of wrong) {
    const dialled: string[] = [];
    const transport = {
      name: "native",
      canReset: false,
      canVerifyClients: false,
      listen: () => Promise.reject(new Error("no")),
      connect: () => {
        dialled.push("!");
        return Promise.reject(new Error("no"));
      },
    } as const;
    await assertRejects(
      () => connect({ ...good, ...options, transport }),
      InvalidArgumentError,
    );
    assertEquals(dialled, [], JSON.stringify(options));
  }
});

test("handles reject an empty name, and creating one sends no request", async () => {
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker);
  const makes = [() => client.stream(""), () => client.cache(""), () => client.namespace("")];
  for (const make of makes) assertThrows(make, InvalidArgumentError, "must not be empty");
  const view = client.namespace("other");
  assertEquals(view.stream("s").namespace, "other");
  assertEquals(view.cache("c").namespace, "other");
  assertEquals(client.stream("s", { namespace: "third" }).namespace, "third");
  assertEquals(client.stream("s").namespace, "default");
  assertEquals(broker.messages.length, 0);
});
