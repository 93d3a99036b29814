// Part of `installed_check.ts`. Tests the installed client in Jest, Vitest, TypeScript, esbuild and
// Vite, each with its default configuration, against a development broker.

import { assertEquals } from "@std/assert";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { run } from "./run.ts";

const TOOLS = [
  "jest@30.5.2",
  "typescript@7.1.2",
  "@types/node@26.6.13",
  "esbuild@0.28.2",
  "vite@8.4.6",
];
/** The limit for the minified client, which is above the 500 kB at which Vite warns by default. */
const MAX_BUNDLE_KB = 600;
const PRINTED = "hello online NotFoundError ConnectionError\n";

const NAMES: Readonly<Record<string, string>> = {
  "": "connect",
  "/admin": "AdminClient",
  "/errors": "ConnectionError, NotFoundError",
  "/tokens": "tokenFile",
};

/** Generates statements that import every entry point of the package `name`. */
function importsOf(name: string, form: "import" | "require"): string {
  return Object.entries(NAMES).map(([path, names]) =>
    form === "import"
      ? `import { ${names} } from "${name}${path}";\n`
      : `const { ${names} } = require("${name}${path}");\n`
  ).join("");
}

/**
 * Generates the source of a function `tour` that resolves to `PRINTED`. The source is valid as
 * JavaScript and as strict TypeScript.
 */
function tourOf(dev: Readonly<Record<string, string>>): string {
  const { broker: addresses, tenant, namespace, caFile } = dev;
  return `
async function tour() {
  const options = {
    ...${JSON.stringify({ addresses, tenant, namespace, tls: { caFile } })},
    token: tokenFile(${JSON.stringify(dev.tokenFile)}),
  };
  const client = await connect(options);
  const events = await client.stream("events").subscribe();
  await client.stream("events").publish(Buffer.from("hello"));
  const event = await events.next();
  await client.cache("sessions").put("alice", new TextEncoder().encode("online"));
  const value = await client.cache("sessions").getText("alice");
  const missing = await client.stream("none").publish("x").catch((error) => error);
  await client.close();
  // This connection must fail: the wrong server name fails the TLS check over TCP, and the QUIC
  // fallback's add-on is not installed.
  const refused = await connect({ ...options, serverName: "other", reconnect: { attempts: 1 } })
   .catch((error) => error);
  return [
    typeof AdminClient === "function" && event?.text(),
    value,
    missing instanceof NotFoundError && missing.name,
    refused instanceof ConnectionError && refused.name,
  ].join(" ") + "\\n";
}
`;
}

const TESTING_TYPE = `export type { TestBroker } from "@felix/felix/testing";\n`;
const PRINT = "tour().then((text) => process.stdout.write(text));\n";

/** Runs each tool as a test step. `projects` maps import names to installation folders. */
export async function checkTools(
  context: Deno.TestContext,
  devFile: string,
  projects: Readonly<Record<string, string>>,
): Promise<void> {
  await using tools = await temporaryFolder();
  await run("npm", ["install", "--prefix", ".", ...TOOLS], tools.path);
  const tour = tourOf(JSON.parse(await Deno.readTextFile(devFile)));
  const all = Object.entries(projects).map(([name, path]) => new Project(name, path, tools.path));
  const step = (title: string, check: (project: Project) => Promise<void>) =>
    context.step(title, async () => void await Promise.all(all.map(check)));

  await step("Jest", async (project) => {
    const test = `test("tour", async () => {
      expect(await tour()).toBe(${JSON.stringify(PRINTED)});
    }, 60_000);`;
    await project.write("tour.test.js", importsOf(project.name, "require") + tour + test);
    await project.tool("jest");
  });

  await context.step("tsc compiles the client with module: commonjs and nodenext", async () => {
    for (const project of all) {
      const testing = project.name === "@felix/client" ? "" : TESTING_TYPE;
      await project.write("program.ts", importsOf(project.name, "import") + testing + tour + PRINT);
    }
    const types = ["--types", "node", "--typeRoots", `${tools.path}/node_modules/@types`];
    // One compiler run for all projects, because most of its time goes to loading Node's types.
    const programs = all.map(({ path }) => `${path}/program.ts`);
    const flags = ["--strict", "--target", "es2022", "--lib", "es2022", ...types, ...programs];
    await Promise.all([
      all[0]!.tool("tsc", "--module", "commonjs", ...flags),
      all[0]!.tool("tsc", "--module", "nodenext", "--noEmit", ...flags),
    ]);
    // With this flag Node loads the CommonJS build, as Jest does.
    for (const flags of [[], ["--no-experimental-require-module"]]) {
      for (const { path } of all) {
        assertEquals(await run("node", [...flags, "program.js"], path), PRINTED);
      }
    }
  });

  await context.step("tsc compiles the client for a browser, without Node's types", async () => {
    const programs = all.map(({ path }) => `${path}/page.ts`);
    for (const project of all) await project.write("page.ts", importsOf(project.name, "import"));
    const lib = ["--lib", "es2022,dom,esnext.disposable"];
    await all[0]!.tool("tsc", "--module", "preserve", "--noEmit", "--strict", ...lib, ...programs);
  });

  await step("esbuild bundles, away from node_modules", async (project) => {
    await using away = await temporaryFolder();
    await project.write("entry.js", importsOf(project.name, "import") + tour + PRINT);
    for (const [format, file] of [["cjs", "bundle.cjs"], ["esm", "bundle.mjs"]]) {
      const output = [`--format=${format}`, `--outfile=${away.path}/${file}`];
      await project.tool("esbuild", "entry.js", "--bundle", "--platform=node", ...output);
      assertEquals(await run("node", [file!], away.path), PRINTED);
    }
  });

  await step("Vite, for a server and for browsers", async (project) => {
    const imports = importsOf(project.name, "import");
    await project.write("server.mjs", imports + tour + PRINT);
    await project.tool("vite", "build", "--ssr", "server.mjs", "--outDir", "server");
    assertEquals(await run("node", ["server/server.mjs"], project.path), PRINTED);

    const used = `globalThis.felix = { ${Object.values(NAMES).join(", ")} };`;
    await project.write("page.js", imports + used);
    await project.write("index.html", '<script type="module" src="page.js"></script>');
    const config = `export default { build: { chunkSizeWarningLimit: ${MAX_BUNDLE_KB} } };`;
    await project.write("vite.config.mjs", config);
    // Capture standard error too, so that any Vite warning, such as one about a built-in module of
    // Node, fails the test.
    const build = `"${tools.path}/node_modules/.bin/vite" build --logLevel warn 2>&1`;
    assertEquals(await run("bash", ["-c", build], project.path), "");
    await project.write("load.mjs", LOAD_PAGE);
    assertEquals(await run("node", ["load.mjs"], project.path), "runtime_unsupported\n");
  });
}

/**
 * A Node script that runs Vite's bundle with web globals only. The client's attempt to read a file
 * must fail with a typed error.
 */
const LOAD_PAGE = `
import { readdirSync, readFileSync } from "node:fs";
import { runInNewContext } from "node:vm";

const [script] = readdirSync("dist/assets").filter((name) => name.startsWith("index"));
const page = {
  document: { createElement: () => ({ relList: { supports: () => true } }) },
  AbortController, AbortSignal, EventTarget, TextDecoder, TextEncoder, URL,
  clearInterval, clearTimeout, crypto, performance, queueMicrotask,
  setInterval, setTimeout,
};
runInNewContext(readFileSync("dist/assets/" + script, "utf8"), page);
const options = { addresses: "127.0.0.1:1", tenant: "t1", token: "token" };
const connecting = page.felix.connect({ ...options, tls: { caFile: "ca.pem" } });
const error = await connecting.catch((error) => error);
console.log((error.cause ?? error).code);
`;

/** A folder in which the client is installed under `name`. */
class Project {
  constructor(readonly name: string, readonly path: string, readonly tools: string) {}

  write(file: string, text: string): Promise<void> {
    return Deno.writeTextFile(`${this.path}/${file}`, text);
  }

  tool(name: string, ...args: string[]): Promise<string> {
    return run(`${this.tools}/node_modules/.bin/${name}`, args, this.path);
  }
}

const RUNNERS = ["jest@30.5.2", "jest-environment-jsdom@30.5.2", "vitest@5.1.2"];
const WITH_TEST_BROKER = `
test("startFelix starts a broker for the test", async () => {
  const felix = await startFelix();
  try {
    const mail = felix.client.queue("mail", { create: true });
    mail.work(() => "sent");
    expect(await (await mail.add({ to: "ada" })).result()).toBe("sent");
    const allow = ["stream.read:events", "stream.append:events", "cache.read:sessions"];
    const token = await felix.client.createToken({ subject: "ada", allow });
    const user = await connect({ ...felix.options, token });
    const { signal } = new AbortController();
    const events = await user.stream("events").subscribe({ signal });
    await user.stream("events").publish(Buffer.from("hello"));
    const event = await events.next();
    await felix.client.cache("sessions").put("ada", event.payload);
    expect(await user.cache("sessions").getText("ada")).toBe("hello");
    await expect(user.cache("sessions").put("ada", "x")).rejects.toBeInstanceOf(AuthError);
    await expect(felix.admin.streams.get("none")).rejects.toMatchObject({ status: 404 });
    await user.close();
  } finally {
    await felix.stop();
  }
}, 60_000);

test("testJob needs no broker", async () => {
  expect(await testJob(1, { values: { ok: 2 } }).waitFor("ok", { timeoutMs: 1 })).toBe(2);
});
`;

/**
 * Tests the `testing` entry and the client in Jest and Vitest. `folder` has `@felix/felix`
 * installed.
 */
export async function checkTestRunners(context: Deno.TestContext, folder: string): Promise<void> {
  await run("npm", ["install", ...RUNNERS], folder);
  const names = {
    startFelix: "testing",
    testJob: "testing",
    connect: "client",
    AuthError: "client/errors",
  };
  const lines = (line: (name: string, entry: string) => string) =>
    Object.entries(names).map(([name, path]) => line(name, `"@felix/felix/${path}"`)).join("\n");
  const requires = lines((name, entry) => `const { ${name} } = require(${entry});`);
  const imports = lines((name, entry) => `import { ${name} } from ${entry};`);
  await Deno.writeTextFile(`${folder}/in_jest.test.js`, requires + WITH_TEST_BROKER);
  await Deno.writeTextFile(`${folder}/in_vitest.test.mjs`, imports + WITH_TEST_BROKER);
  for (
    const [tool, ...args] of [
      ["jest", "in_jest"],
      ["jest", "in_jest", "--env=jsdom"],
      ["vitest", "run", "in_vitest", "--globals", "--environment=jsdom"],
    ]
  ) {
    await context.step(`the testing entry in ${tool} ${args.join(" ")}`, async () => {
      await run(`${folder}/node_modules/.bin/${tool}`, args, folder);
    });
  }
}
