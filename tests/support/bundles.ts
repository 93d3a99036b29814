// Starts this checkout's servers from the bundles in `TEST_BUNDLES`, which load in half the time.
// Rule: only `.ci/run` sets that variable, to a folder that it has just built and then removes.

import { fileURLToPath } from "node:url";
import manifest from "../../deno.json" with { type: "json" };
import { testVariable } from "./permissions.ts";
import { REPOSITORY_ROOT } from "./repository.ts";

/** The bundle of each module. The `dev` launcher and its servers always run from the source. */
const BUNDLES: Readonly<Record<string, string>> = {
  "broker/main.ts": "broker.js",
  "broker/machine/main.ts": "server.js",
  "controlplane/main.ts": "controlplane.js",
  "felix.ts": "felix.js",
};

const WITHOUT_CONFIG = ["--no-config", ...manifest.unstable.map((name) => `--unstable-${name}`)];

/** Changes the arguments with which `deno` runs `module`, so that it runs its bundle, if any. */
export function fromBundle(
  module: string,
  args: readonly string[],
  folder = testVariable("TEST_BUNDLES"),
): string[] {
  const bundle = BUNDLES[module];
  if (!folder || bundle === undefined) return [...args];
  const at = args.findIndex((arg) => arg.endsWith(module));
  const sources = fileURLToPath(REPOSITORY_ROOT);
  const flags = args.slice(0, at)
    .filter((flag) => !flag.startsWith("--config=") && !WITHOUT_CONFIG.includes(flag))
    // A broker with several workers has the permission to read its code.
    .map((flag) => flag.split(",").map((path) => path === sources ? folder : path).join(","));
  return [...flags, ...WITHOUT_CONFIG, `${folder}/${bundle}`, ...args.slice(at + 1)];
}
