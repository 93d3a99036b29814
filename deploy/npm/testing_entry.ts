// Builds `@felix/client/testing` as JavaScript with declarations. It is placed beside the launcher
// that it runs, and imports the client of the same package.

import { basename, join } from "@std/path";
import { ENGINE } from "./client_build.ts";
import { run } from "./run.ts";

/** Matches type imports and interfaces, which are valid declarations unchanged. */
const TYPES =
  /^import (?:type .*client";|\{ AdminClient \}.*)$|^\/\*\*.*\nexport interface [^]*?^\}$/gm;
/** Written by hand, because the compiler would declare the whole client a second time. */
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

const TEST_BROKER = "cli/test_broker.ts";
const TEST_JOB = "client/jobs/test_job";
/** The modules with the public types. */
const TYPED = [TEST_BROKER, `${TEST_JOB}/test_job_types.ts`];

/** Writes `testing.js`, `.cjs` and `.d.cts` to `folder`, which holds the client in `lib/`. */
export async function writeTestingEntry(root: string, folder: string): Promise<void> {
  const parts = await Array.fromAsync(Deno.readDir(join(root, TEST_JOB)));
  const modules = parts.map(({ name }) => `${TEST_JOB}/${name}`)
    .filter((source) => !source.endsWith("_test.ts"));
  await Deno.mkdir(join(folder, "testing"));
  for (const source of ["testing.ts", TEST_BROKER, ...modules]) {
    const target = source === "testing.ts" ? source : `testing/${basename(source)}`;
    const script = join(folder, target.replace(/ts$/, "js"));
    const flags = ["--quiet", "--source-map", "none", "--output", script];
    await run(Deno.execPath(), ["transpile", ...flags, source], root);
    const text = await Deno.readTextFile(script);
    await Deno.writeTextFile(script, linked(text, "../lib", "js"));
    const commonJs = asCommonJs(linked(text, "../lib/cjs", "cjs"));
    await Deno.writeTextFile(script.replace(/js$/, "cjs"), commonJs);
  }
  const types = TYPED.flatMap((source) => Deno.readTextFileSync(join(root, source)).match(TYPES)!);
  const declarations = linked([...types, VALUES].join("\n"), "./lib/cjs", "cjs");
  await Deno.writeTextFile(join(folder, "testing.d.cts"), declarations);
}

/** Points imports at the folder `client`, and at the other modules with their new `extension`. */
function linked(text: string, client: string, extension: string): string {
  // The entry point finds all of its modules in one folder.
  return text.replace(/(?<=from "\.\/)[\w/]+(?=\/\w+\.[jt]s")/g, "testing")
    .replace(/(?<=from "\.\/[\w/]+\.)[jt]s(?=")/g, extension)
    .replace(/"@felix\/(client(?:\/admin)?)"/g, `"${client}/$1/mod.js"`)
    .replaceAll('"@felix/client/internal"', `"${client}/${ENGINE}.js"`)
    .replace('"@felix/client/errors"', `"${client}/client/errors.js"`);
}

/** Converts a module to CommonJS for Jest, which does not load ES modules by default. */
function asCommonJs(text: string): string {
  const names: string[] = [];
  const body = text
    .replace(
      /\bexport (?=(?:class|(?:async )?function) (\w+))/g,
      (_, name) => {
        names.push(name);
        return "";
      },
    )
    .replace(/\bexport(?= \{ (.*) \} from)/g, (_, list) => {
      names.push(list);
      return "import";
    })
    .replace(/\bimport (.*) from (".*");$/gm, "const $1 = require($2);")
    .replaceAll("import.meta.url", 'require("node:url").pathToFileURL(__filename).href');
  return `"use strict";\n${body}\nmodule.exports = { ${names.join(", ")} };\n`;
}
