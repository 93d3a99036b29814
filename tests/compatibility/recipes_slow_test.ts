// Programs that follow the last release's guides still print what they did, each against a new
// development broker.

import { configFromEnv, connect, type ConnectOptions } from "@felix/client";
import { assertEquals } from "@std/assert";
import { DevBroker } from "../support/servers.ts";
import * as recipes from "./recipes/d3f800c.ts";
import type { Given } from "./recipes/given.ts";

const RECIPES: Record<string, [(given: Given) => Promise<void>, string[]]> = {
  "the README": [recipes.tour, ["charged 42", "shipped, approved by ada"]],
  "streams": [recipes.streams, ["1 paid", "2 4"]],
  "subjects": [recipes.subjects, ["orders.eu.7.paid", "1 true", "12 in Oslo"]],
  "the last records": [recipes.lastRecords, ["1"]],
  "an outbox": [recipes.outbox, ["0 true", "fulfilled"]],
  "event sourcing": [recipes.eventSourcing, ["OffsetMismatchError"]],
  "typed values": [recipes.typedValues, ["21"]],
  "groups": [recipes.groups, ["first", "second", "1"]],
  "batches": [recipes.batches, ["17,18,21"]],
  "a view": [recipes.view, ["true"]],
  "caches": [recipes.caches, [
    "active",
    "null",
    "null",
    "8",
    "1",
    "1",
    "1 60000",
    "user-7 away",
    "1 true",
  ]],
  "touch and clear": [recipes.touchAndClear, ["true", "true", "1"]],
  "a limited cache": [recipes.limitedCache, ["1 0 0 0"]],
  "locks": [recipes.locks, ["null", "billed", "true null"]],
  "jobs": [recipes.jobs, ["sent to ada"]],
  "a request": [recipes.request, ["sent to ada"]],
  "a debounce": [recipes.debounce, ["sent to ada and bob"]],
  "a step's error": [recipes.declined, ["declined: no funds"]],
  "a rerun": [recipes.rerun, ["job_dead", "shipped to Oslo"]],
  "a handler's test": [recipes.handlerTest, ["ch_1 label of chair true", "3"]],
  "a user's token": [recipes.userToken, ["3"]],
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
