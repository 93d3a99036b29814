// Run by `installed_check.ts` in Vitest. Tests the installed adapters with the real libraries, as
// ES modules and as CommonJS, against the development broker of the current folder.

import { once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import keyvTestSuite from "@keyv/test-suite";
import { createCache } from "cache-manager";
import express from "express";
import { rateLimit } from "express-rate-limit";
import session from "express-session";
import Keyv from "keyv";
import { Server } from "socket.io";
import { io as connectSocket } from "socket.io-client";
import * as vitest from "vitest";

const { afterAll, describe, expect, onTestFinished, test } = vitest;
const require = createRequire(import.meta.url);
const FORMS = {
  import: (name) => import(/* @vite-ignore */ name),
  require: (name) => require(name),
};

/** Serves `app` until the test ends; returns a function that fetches a path. */
async function serve(app) {
  const server = app.listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const origin = `http://127.0.0.1:${server.address().port}`;
  return (path, cookie = "") => fetch(origin + path, { headers: { cookie } });
}

for (const [form, load] of Object.entries(FORMS)) {
  const client = await (await load("@felix/client")).connect();
  const { keyvStore } = await load("@felix/client/keyv");
  const { sessionStore } = await load("@felix/client/express-session");
  const { rateLimitStore } = await load("@felix/client/express-rate-limit");
  const { socketIoAdapter } = await load("@felix/client/socket-io");
  const cache = client.cache(`adapters-${form}`, { create: true });
  await cache.shards();
  afterAll(() => client.close());

  describe(`Keyv's suite, ${form}`, () => keyvTestSuite(vitest, Keyv, () => keyvStore(cache)));

  test(`cache-manager, ${form}`, async () => {
    const manager = createCache({ stores: [new Keyv({ store: keyvStore(cache) })] });
    await cache.put("other", "kept");
    expect(await manager.wrap("a", () => ({ n: 1 }))).toEqual({ n: 1 });
    expect(await manager.wrap("a", () => ({ n: 2 }))).toEqual({ n: 1 });
    await manager.set("brief", 1, 50);
    await expect.poll(() => cache.keys({ prefix: "keyv::" })).toEqual({ keys: ["keyv::keyv:a"] });
    await manager.clear();
    expect([await manager.get("a"), await cache.getText("other")]).toEqual([undefined, "kept"]);
  });

  test(`express-session, ${form}`, { timeout: 20_000 }, async () => {
    const store = sessionStore(session, cache);
    const options = { secret: "s", resave: false, saveUninitialized: false };
    const start = () =>
      serve(
        express().use(session({ ...options, store, cookie: { maxAge: 1500 } }))
          .get("/in", (request, response) => response.send(request.session.user = "ada"))
          .get("/who", (request, response) => response.send(request.session.user ?? "nobody"))
          .get("/out", (request, response) => request.session.destroy(() => response.end())),
      );
    const [a, b] = [await start(), await start()];
    const signIn = async () => {
      const response = await a("/in");
      await response.text();
      return response.headers.get("set-cookie").split(";")[0];
    };
    const who = async (cookie) => await (await b("/who", cookie)).text();
    const [idle, active] = [await signIn(), await signIn()];
    for (let round = 0; round < 5; round++) {
      expect(await who(active)).toBe("ada");
      await sleep(400);
    }
    expect(await who(idle)).toBe("nobody");
    await a("/out", active);
    expect(await who(active)).toBe("nobody");

    const call = (name, ...args) => promisify(store[name])(...args);
    await call("set", "id", { cookie: {}, n: 2 });
    await call("touch", "id", { cookie: {}, n: 1 });
    await call("touch", "gone", { cookie: {} });
    expect([(await call("get", "id")).n, await call("get", "gone")]).toEqual([2, null]);
  });

  test(`express-rate-limit, ${form}`, { timeout: 20_000 }, async () => {
    const stores = [1, 2].map(() => rateLimitStore(client.counters(cache.name)));
    const [a, b] = await Promise.all(stores.map((store) => {
      const limiter = rateLimit({ store, windowMs: 2000, limit: 3, keyGenerator: () => "ada" });
      return serve(express().use(limiter).get("/", (_, response) => response.end()));
    }));
    const responses = await Promise.all([a, b, a, b, a].map((get) => get("/")));
    expect(responses.map(({ status }) => status).sort()).toEqual([200, 200, 200, 429, 429]);
    const [store] = stores;
    const { totalHits, resetTime } = await store.get("ada");
    expect(totalHits).toBe(5);
    await sleep(resetTime - Date.now() + 50);
    expect(await store.get("ada")).toBeUndefined();
    await store.decrement("ada");
    expect((await b("/")).headers.get("x-ratelimit-remaining")).toBe("2");
    await store.resetKey("ada");
    expect(await store.get("ada")).toBeUndefined();

    const writeOnly = { addWithExpiry: () => Promise.resolve({ value: 1n, remainingMs: null }) };
    await expect(rateLimitStore(writeOnly).increment("ada")).rejects.toThrow("cache.read");
  });

  // `tests/interop/socket_io/` has the comparison with Redis, and the faults.
  test(`Socket.IO, ${form}`, { timeout: 20_000 }, async () => {
    const base = await load("socket.io-adapter");
    const stream = client.stream(`sockets-${form}`, { create: { retentionMs: 600_000 } });
    const sessions = client.cache(`sockets-${form}`, { create: true });
    const start = async () => {
      const http = createServer();
      const io = new Server(http, { connectionStateRecovery: {} });
      io.adapter(await socketIoAdapter(base, stream, { sessions }));
      await once(http.listen(0, "127.0.0.1"), "listening");
      return [io, `http://127.0.0.1:${http.address().port}`];
    };
    const [[a, urlOfA], [b, urlOfB]] = [await start(), await start()];
    const socket = connectSocket(urlOfA, { reconnection: false, forceNew: true });
    onTestFinished(() => (socket.disconnect(), b.close()));
    const received = [];
    socket.on("news", (value) => received.push(value));
    await once(a, "connection");
    b.emit("news", Buffer.of(1));
    await expect.poll(() => received.length, { timeout: 10_000 }).toBe(1);
    await a.close();
    await expect.poll(() => socket.connected, { timeout: 10_000 }).toBe(false);
    b.emit("news", "missed");
    socket.io.uri = urlOfB;
    socket.connect();
    await expect.poll(() => received, { timeout: 10_000 }).toEqual([Buffer.of(1), "missed"]);
    expect(socket.recovered).toBe(true);
  });
}
