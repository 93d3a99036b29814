// The rows of the adapters that run without their libraries. Each row has its own prefix.

import { rateLimitStore } from "@felix/client/express-rate-limit";
import { sessionStore } from "@felix/client/express-session";
import { type KeyvStore, keyvStore } from "@felix/client/keyv";
import { promisify } from "node:util";
import { after, call, count, HOUR_MS, type Row, rowsOn } from "./row.ts";

const set = (store: KeyvStore, id: string) => store.set(`${id}:k`, "v", HOUR_MS);

const KEYV = rowsOn("cache", (client, name, namespace): KeyvStore => {
  return Object.assign(keyvStore(client.cache(name)), { namespace });
}, {
  "KeyvStore.set": call(set),
  "KeyvStore.get": after(set, (store, id) => store.get(`${id}:k`)),
  "KeyvStore.delete": after(set, (store, id) => store.delete(`${id}:k`)),
  "KeyvStore.clear": after(set, (store) => store.clear()),
  "KeyvStore.iterator": after(set, (store, id) => count(store.iterator!(id))),
});

const hit = (store: ReturnType<typeof rateLimitStore>) => store.increment("ada");

const RATE_LIMIT = rowsOn("cache", (client, name, prefix) => {
  const store = rateLimitStore(client.counters(name), { prefix });
  store.init({ windowMs: HOUR_MS });
  return store;
}, {
  "RateLimitStore.increment": call(async (store) => (await hit(store)).totalHits),
  "RateLimitStore.get": after(hit, async (store) => (await store.get("ada"))?.totalHits),
  "RateLimitStore.decrement": after(hit, (store) => store.decrement("ada")),
  "RateLimitStore.resetKey": after(hit, (store) => store.resetKey("ada")),
});

/** Calls a method of a session store, which takes a callback. */
type Sessions = (method: string, ...args: unknown[]) => Promise<unknown>;

const save = (sessions: Sessions) => sessions("set", "ada", { cart: 1 });

const SESSIONS = rowsOn("cache", (client, name, id): Sessions => {
  const store = sessionStore({ Store: class {} }, client.cache(name), { prefix: `${id}:` });
  return (method, ...args) => promisify(Reflect.get(store, method))(...args);
}, {
  "sessionStore, set": call(save),
  "sessionStore, get": after(save, (sessions) => sessions("get", "ada")),
  "sessionStore, touch": after(save, (sessions) => sessions("touch", "ada", { cart: 1 })),
  "sessionStore, destroy": after(save, (sessions) => sessions("destroy", "ada")),
  "sessionStore, clear": after(save, (sessions) => sessions("clear")),
});

export const ADAPTER_ROWS: readonly Row[] = [...KEYV, ...RATE_LIMIT, ...SESSIONS];
