// Which arguments start a server from its bundle.

import { assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import { fromBundle } from "./bundles.ts";
import { REPOSITORY_ROOT } from "./repository.ts";

const ROOT = fileURLToPath(REPOSITORY_ROOT);
const BROKER = "broker/main.ts";

Deno.test("a bundle replaces the module, the configuration and the access to the source", () => {
  const flags = [`--allow-read=/state,${ROOT}`, "--unstable-net", `--config=${ROOT}deno.json`];
  assertEquals(fromBundle(BROKER, ["run", ...flags, ROOT + BROKER, "--config=a.yml"], "/built"), [
    "run",
    "--allow-read=/state,/built",
    "--no-config",
    "--unstable-net",
    "--unstable-no-legacy-abort",
    "/built/broker.js",
    "--config=a.yml",
  ]);
});

Deno.test("the launcher, and every module of a run without bundles, stay on the source", () => {
  const launcher = "broker/dev/dev.ts";
  assertEquals(fromBundle(launcher, ["run", launcher], "/built"), ["run", launcher]);
  assertEquals(fromBundle(BROKER, ["run", BROKER], ""), ["run", BROKER]);
});
