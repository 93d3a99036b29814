// The adapters' own options, and the stores for Keyv and express-session as those libraries call
// them.

import { InvalidArgumentError } from "@felix/client";
import { rateLimitStore } from "@felix/client/express-rate-limit";
import { sessionStore } from "@felix/client/express-session";
import { keyvStore } from "@felix/client/keyv";
import { socketIoAdapter } from "@felix/client/socket-io";
import { assertEquals, assertRejects } from "@std/assert";
import { promisify } from "node:util";
import { withClient } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";

const [MINUTE_MS, MONTH_MS] = [60_000, 30 * 86_400_000];

testsOnOneBroker("adapters", { durable: true }, {
  "an adapter refuses an option that it would ignore": withClient(async (client) => {
    const cache = client.cache("sessions");
    const session = { Store: class {} };
    const io = (options: object) => socketIoAdapter({} as never, client.stream("none"), options);
    const rows: [(options: object) => unknown, object, string][] = [
      [(options) => sessionStore(session, cache, options), { ttl: 900 }, "no option ttl"],
      [(options) => keyvStore(cache, options), { namespace: "a" }, "no option namespace"],
      [
        (options) => rateLimitStore(client.counters("sessions"), options),
        { keyPrefix: "login:" },
        "no option keyPrefix",
      ],
      [io, { session: cache }, "no option session"],
      [io, cache, "has no option"],
    ];
    for (const [create, options, expected] of rows) {
      await assertRejects(() => Promise.try(create, options), InvalidArgumentError, expected);
    }
  }),

  "Keyv 6 can list the entries of one namespace": withClient(async (client) => {
    const store = keyvStore(client.cache("sessions"));
    for (const key of ["pages::a", "users::a"]) await store.set(key, "1");
    assertEquals(await Array.fromAsync(store.iterator!("pages")), [["pages::a", "1"]]);
  }),

  "a touch extends a session, and never undoes a saved cookie": withClient(async (client) => {
    const store = sessionStore({ Store: class {} }, client.cache("sessions"));
    const call = (name: string, ...args: unknown[]) =>
      promisify(Reflect.get(store, name))("id", ...args);
    const session = (ms: number, content: object) => (
      { ...content, cookie: { originalMaxAge: ms, expires: new Date(Date.now() + ms) } }
    );
    const ageAfter = async (savedMs: number, content: object, touchedMs: number) => {
      await call("set", session(savedMs, content));
      await call("touch", session(touchedMs, {}));
      return (await call("get")).cookie.originalMaxAge;
    };
    assertEquals(await ageAfter(MONTH_MS, { remember: true }, MINUTE_MS), MONTH_MS);
    assertEquals(await ageAfter(MONTH_MS, {}, MINUTE_MS), MONTH_MS);
    assertEquals(await ageAfter(MINUTE_MS, { remember: false }, MONTH_MS), MINUTE_MS);
    assertEquals(await ageAfter(MINUTE_MS, {}, MONTH_MS), MONTH_MS);
  }),
});
