// The recipes of earlier guides still print what they did, each against a new development broker.
// Those that are not listed here never end or need other servers, and are only type-checked.

import { configFromEnv, connect, type ConnectOptions } from "@felix/client";
import { assertEquals } from "@std/assert";
import { DevBroker } from "../support/servers.ts";
import * as v10 from "./recipes/3568371.ts";
import * as v1 from "./recipes/55b7a79.ts";
import * as v3 from "./recipes/8a08cea.ts";
import * as v8 from "./recipes/9825f81.ts";
import * as v5 from "./recipes/9c3673e.ts";
import * as v0 from "./recipes/a769997.ts";
import * as v2 from "./recipes/baf0b31.ts";
import * as v9 from "./recipes/c7887dd.ts";
import * as v7 from "./recipes/df9b334.ts";
import * as v4 from "./recipes/f3f60c3.ts";
import * as v6 from "./recipes/ff2336a.ts";
import type { Given } from "./recipes/given.ts";

const TOUR = ["hello", "job: hello", "online"];
const CACHES = ["active", "null", "null"];
const WATCHED = ["user-7 away", "1 true"];
const CLIENT_TOUR = ["0 hello", "a list", "active", "1"];

const RECIPES: Record<string, [(given: Given) => Promise<void>, string[]]> = {
  "the first README": [v0.tour, TOUR],
  "the first client README": [v0.clientTour, [...CLIENT_TOUR, "user-7 active", "1 true"]],
  "the Node tour of 0.1.0": [v1.nodeTour, ["hello", "online"]],
  "the client README of 0.1.0": [v1.clientTour, [...CLIENT_TOUR, ...WATCHED]],
  "the README of 0.2.0": [v2.tour, TOUR],
  "streams in 0.2.0": [v2.streams, ["0", "1 paid", "2 4", "5", "paid", "packed"]],
  "caches in 0.2.0": [v2.caches, [...CACHES, "1", ...WATCHED]],
  "jobs in 0.2.0": [v2.jobs, ["sent to ada"]],
  "groups in 0.2.0": [v2.groups, ["first", "second", "1"]],
  "tuning in 0.2.0": [v2.tuning, ["256"]],
  "caches in 0.3.0": [v3.caches, [...CACHES, "8", "1", "1", "1 60000", ...WATCHED]],
  "jobs in 0.3.0": [v3.jobs, ["sent to ada"]],
  "a user's token in 0.3.0": [v3.userToken, ["3"]],
  "the README of 0.4.0": [v4.tour, ["charged 42", "shipped, approved by ada"]],
  "locks in 0.4.0": [v4.locks, ["null", "billed", "true null"]],
  "streams in 0.4.0": [v4.streams, ["1 paid", "2 4"]],
  "subjects in 0.4.0": [v4.subjects, ["orders.eu.7.paid", "1 true", "12 in Oslo"]],
  "a request in 0.4.0": [v4.request, ["sent to ada"]],
  "a handler's test in 0.4.0": [v4.handlerTest, ["ch_1 label of chair true", "3"]],
  "the README of 0.5.0": [v5.tour, ["charged 42", "shipped, approved by ada"]],
  "the last records in 0.5.0": [v5.lastRecords, ["1"]],
  "a cache with shards in 0.5.0": [v5.shardedCache, ["active"]],
  "a handler's test in 0.5.0": [v5.handlerTest, ["ch_1"]],
  "Lambda in 0.5.0": [v5.lambda, ["request-7"]],
  "a debounce in 0.6.0": [v6.debounce, ["sent to ada and bob"]],
  "a step's error in 0.6.0": [v6.declined, ["declined: no funds"]],
  "a rerun in 0.6.0": [v6.rerun, ["job_dead", "shipped to Oslo"]],
  "touch and clear in 0.7.0": [v7.touchAndClear, ["true", "true", "1"]],
  "a limited cache in 0.7.0": [v7.limitedCache, ["1 0 0 0"]],
  "a view in 0.7.0": [v7.view, ["true"]],
  "a wider queue in 0.7.0": [v7.widerQueue, ["200"]],
  "a wider stream in 0.7.0": [v7.widerStream, ["true"]],
  "batches in 0.8.0": [v8.batches, ["17,18,21"]],
  "an outbox in 0.8.0": [v8.outbox, ["0 true", "fulfilled"]],
  "event sourcing in 0.8.0": [v8.eventSourcing, ["OffsetMismatchError"]],
  "typed values in 0.8.0": [v8.typedValues, ["21"]],
  "a form and its stored value in 0.9.0": [v9.storedForm, ["999"]],
  "a deleted key erases records in 0.10.0": [v10.deletedKey, ["ada@example.com", "null"]],
};

function textOf(value: unknown): string {
  // Whether a group is listed depends on whether its worker polled before it was stopped.
  if (Array.isArray(value)) return "a list";
  return value instanceof Uint8Array ? new TextDecoder().decode(value) : String(value);
}

for (const [name, [recipe, expected]] of Object.entries(RECIPES)) {
  Deno.test(`a recipe still works: ${name}`, async () => {
    await using broker = await DevBroker.start({ durable: true, launcher: true });
    const devFile = `${broker.state}/dev.json`;
    const options = configFromEnv({ FELIX_DEV_FILE: devFile }) as ConnectOptions;
    await using client = await connect(options);
    if (recipe === v0.clientTour || recipe === v1.clientTour) {
      await client.stream("orders", { create: true }).routing();
    }
    const printed: string[] = [];
    await recipe({
      client,
      devFile,
      connect: () => connect(options),
      print: (...values) => printed.push(values.map(textOf).join(" ")),
    });
    assertEquals(printed, expected);
  });
}
