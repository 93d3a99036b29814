/**
 * Makes Felix the default backend of BullMQ when it is loaded, as by
 * `NODE_OPTIONS="--import @felix/client/bullmq/register"`, which sandboxed processors inherit.
 * The variable `BULLMQ_FELIX_OPTIONS` has the options of `bullmqBackend`, as JSON.
 * @module
 */

import { connect } from "../connect.ts";
import { refuse } from "../internal/arguments.ts";
import { builtin } from "../runtime/builtin.ts";
import { environmentVariable } from "../runtime/runtime.ts";
import { bullmqBackend, type BullmqOptions } from "./bullmq.ts";

const OPERATION = "bullmq/register";
const ADVICE = "call setDefaultBackendFactory instead";

function readOptions(): BullmqOptions {
  let options: unknown;
  try {
    options = JSON.parse(environmentVariable("BULLMQ_FELIX_OPTIONS") || "{}");
  } catch {
    // It is refused below.
  }
  refuse(Object(options) === options ? null : "BULLMQ_FELIX_OPTIONS is no JSON object", OPERATION);
  return options as BullmqOptions;
}

const backend = bullmqBackend(connect, readOptions());
const { createRequire } = builtin("node:module", ADVICE);
const { resolve } = builtin("node:path", ADVICE);
const [, main = "main.js"] = builtin("node:process", ADVICE).argv;
// In a workspace, the program, its folder and this package may each see another copy of BullMQ.
const copies = [resolve(main), resolve("main.js"), import.meta.url].flatMap((from) => {
  try {
    return [createRequire(from).resolve("bullmq")];
  } catch {
    return [];
  }
});
refuse(copies.length > 0 ? null : "the package bullmq is not installed", OPERATION);
for (const path of copies) {
  const { setDefaultBackendFactory } = createRequire(path)(path);
  refuse(setDefaultBackendFactory ? null : `${path} is older than BullMQ 6`, OPERATION);
  setDefaultBackendFactory(backend);
}
