// Builds `@felix/client/testing` as JavaScript with declarations. It is placed beside the launcher
// that it runs, and imports the client of the same package.

import { join } from "@std/path";
import { ENGINE } from "./client_build.ts";
import { run } from "./run.ts";

/** Matches type imports and interfaces, which are valid declarations unchanged. */
const TYPES =
  /^import (?:type .*client";|\{ AdminClient \}.*)$|^\/\*\*.*\nexport interface [^]*?^\}$/gm;
/** Hand-written declarations: `deno transpile --declaration` fails on imports of `node:*`. */
const VALUES = `/** The broker did not start; the message has its log. */
export declare class TestBrokerError extends Error {
  readonly code: "broker_not_started";
}
/** Starts a broker and connects to it. It also stops when this process ends. */
export declare function startFelix(options?: TestBrokerOptions): Promise<TestBroker>;
/** A test job has ended its handler, which cannot continue or made an invalid call. */
export declare class TestJobError extends Error {
  readonly code: "retry_after" | "invalid_argument";
}
/** Makes a job for a unit test of a handler. Steps run at once, and waits take no time. */
export declare function testJob<Data>(data: Data, options?: TestJobOptions): RunnableJob<Data>;
`;

/** Writes `testing.js`, `.cjs` and `.d.cts` to `folder`, which holds the client in `lib/`. */
export async function writeTestingEntry(root: string, folder: string): Promise<void> {
  const script = join(folder, "testing.js");
  const flags = ["--quiet", "--source-map", "none", "--output", script];
  await run(Deno.execPath(), ["transpile", ...flags, "testing.ts"], root);
  const text = await Deno.readTextFile(script);
  await Deno.writeTextFile(script, linked(text, "lib"));
  await Deno.writeTextFile(join(folder, "testing.cjs"), asCommonJs(linked(text, "lib/cjs")));
  const types = (await Deno.readTextFile(join(root, "testing.ts"))).match(TYPES)!;
  const declarations = linked([...types, VALUES].join("\n"), "lib/cjs");
  await Deno.writeTextFile(join(folder, "testing.d.cts"), declarations);
}

function linked(text: string, client: string): string {
  return text.replace(/"@felix\/(client(?:\/admin)?)"/g, `"./${client}/$1/mod.js"`)
    .replaceAll('"@felix/client/internal"', `"./${client}/${ENGINE}.js"`)
    .replace('"@felix/client/errors"', `"./${client}/client/errors.js"`);
}

/** Converts the module to CommonJS for Jest, which does not load ES modules by default. */
function asCommonJs(text: string): string {
  const body = text
    .replace(/^import (.*) from (".*");$/gm, "const $1 = require($2);")
    .replace(/\bexport (?=class|(?:async )?function)/g, "")
    .replaceAll("import.meta.url", 'require("node:url").pathToFileURL(__filename).href');
  const names = "startFelix, TestBrokerError, testJob, TestJobError";
  return `"use strict";\n${body}\nmodule.exports = { ${names} };\n`;
}
