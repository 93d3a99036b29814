// The greeting shows where data is stored, so that a user knows what a restart loses.

import { assertStringIncludes } from "@std/assert";
import { greeting } from "./greeting.ts";

const RUNNING = { broker: "127.0.0.1:5000", metrics: "http://127.0.0.1:8080", pid: 1 };
const LINK = "http://127.0.0.1:4000/console/#code=1";
const STATE = {
  directory: "/state",
  caFile: "/state/ca.pem",
  certFile: "/state/cert.pem",
  keyFile: "/state/key.pem",
  jwksFile: "/state/jwks.json",
  catalogFile: "/state/catalog.yml",
  tokenFile: "/state/token",
  dataDirectory: "/state/data",
  devFile: "/state/dev.json",
  streams: ["events"],
  caches: ["sessions"],
};

Deno.test("the greeting shows where data is stored", () => {
  assertStringIncludes(greeting(RUNNING, STATE, LINK), "development, data in /state/data\n");
  const inMemory = greeting(RUNNING, { ...STATE, dataDirectory: null }, LINK);
  assertStringIncludes(inMemory, "development, data in memory\n");
});

Deno.test("the greeting's example commands invoke felix as the user did, such as by npx", () => {
  assertStringIncludes(greeting(RUNNING, STATE, LINK, "npx felix"), "\n  npx felix pub events");
});
