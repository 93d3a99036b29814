// What people install, used from an empty folder as the README says: the package that `deno task
// package` makes, and the one that npm makes from a repository. Needs npm. And the libraries, under
// a compiler that forgives nothing.

import { assertEquals, assertExists } from "@std/assert";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { poll } from "../../tests/support/poll.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { run } from "./run.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const { version: VERSION } = JSON.parse(await Deno.readTextFile(`${ROOT}package.json`));
const PRINTED = ["0", "hello", "0:0:1\thello", "acked 0:0", "stored alice", "online"];

/** The block of the README that holds `line`. */
async function readme(line: string): Promise<string> {
  const text = await Deno.readTextFile(`${ROOT}README.md`);
  const block = [...text.matchAll(/```(?:sh|js)\n([\s\S]*?)```/g)].find(([, code]) =>
    code!.includes(line)
  );
  assertExists(block, `the README has no ${line}`);
  return block[1]!;
}

/** Runs a line of the README in a folder, until what it starts has served `use`. */
async function whileServing(line: string, cwd: string, use: () => Promise<void>): Promise<void> {
  const free = "--port 0 --metrics-port 0";
  const command = new Deno.Command("bash", {
    args: ["-c", `exec ${line.replace(/ dev\b.*\n/, ` dev ${free}\n`)}`],
    cwd,
    env: { URL: `file://${ROOT}` },
    stdout: "null",
    stderr: "piped",
  });
  const server = command.spawn();
  const said = new Response(server.stderr).text();
  try {
    let ended = false;
    server.status.then(() => ended = true);
    const serves = () => Deno.stat(`${cwd}/.felix/dev.json`).then(() => true, () => ended);
    await poll(serves, { deadlineMs: 300_000, what: "a broker" });
    assertEquals(ended, false, "it ended");
    await use();
  } finally {
    server.kill("SIGTERM");
    await server.status;
  }
  assertEquals(/warn/i.test(await said), false, await said);
}

/** The README's tour of the command line, with the command that this folder has installed. */
async function tour(cwd: string): Promise<void> {
  const script = `felix() { npx felix "$@"; }\n${await readme("felix pub events hello")}`;
  assertEquals((await run("bash", ["-c", script], cwd)).trim().split("\n"), PRINTED);
}

Deno.test("the package made here, in an empty folder: the README's tour", async () => {
  await run(Deno.execPath(), ["task", "package"], ROOT);
  await using folder = await temporaryFolder();
  await run("npm", ["install", `${ROOT}dist/felix-${VERSION}.tgz`], folder.path);
  await whileServing("npx felix dev\n", folder.path, () => tour(folder.path));
});

Deno.test("the README's first command, in an empty folder, and its tour", async () => {
  await using folder = await temporaryFolder();
  await whileServing(await readme('npx -y "git+$URL" dev'), folder.path, async () => {
    const install = (await readme("npm install")).replace("$URL", `file://${ROOT}`);
    await run("bash", ["-c", install], folder.path);
    await tour(folder.path);
    await Deno.writeTextFile(`${folder.path}/tour.mjs`, await readme("@felix/felix/client"));
    assertEquals(await run("node", ["tour.mjs"], folder.path), "hello\nonline\n");
    await run("npm", ["install", "bun@1"], folder.path);
    assertEquals(await run("npx", ["bun", "tour.mjs"], folder.path), "hello\nonline\n");
    await Deno.copyFile(`${ROOT}deploy/npm/client_check.mjs`, `${folder.path}/check.mjs`);
    await run("npx", ["bun", "check.mjs"], folder.path);
    await using runtimes = new AsyncDisposableStack();
    const nodes: string[] = [];
    for (const major of [20, 22, 24]) {
      const runtime = runtimes.use(await temporaryFolder());
      await run("npm", ["install", "--prefix", ".", `node@${major}`], runtime.path);
      const node = `${runtime.path}/node_modules/.bin/node`;
      assertEquals((await run(node, ["--version"], folder.path)).split(".")[0], `v${major}`);
      await run(node, ["check.mjs"], folder.path);
      nodes.push(node);
    }
    // Deno without `--unstable-net`.
    const deno = ["run", "--allow-net", "--allow-read", "tour.mjs"];
    assertEquals(await run(Deno.execPath(), deno, folder.path), "hello\nonline\n");
    // The ALPN port has no TCP listener, like an older broker: only it needs the add-on.
    assertEquals(existsSync(`${folder.path}/node_modules/@matrixai/quic`), false);
    await run("npm", ["install", "@matrixai/quic@1.2.12"], folder.path);
    await run("npx", ["bun", "check.mjs", "alpnBroker"], folder.path);
    for (const node of nodes) await run(node, ["check.mjs", "alpnBroker"], folder.path);
  });
});

const PROGRAM = `
import { connect, type FelixClient } from "@felix/client";
import { connect as connectInNode } from "@felix/felix/client";
import { AdminClient } from "@felix/client/admin";
import { FelixError } from "@felix/client/errors";
import { tokenFile } from "@felix/client/tokens";
import { nativeTransport } from "@felix/transport";
import { issueCertificate } from "@felix/transport/certificates";
import { quicheTransport } from "@felix/transport/quiche";
import { encodeMessage } from "@felix/wire";

export const used = [AdminClient, FelixError, nativeTransport, issueCertificate, quicheTransport];
export const inNode: typeof connectInNode = connectInNode;
export const client: Promise<FelixClient> = connect({
  addresses: "broker:5000",
  tenant: "t1",
  token: tokenFile("token"),
});
export const encode: typeof encodeMessage = encodeMessage;
`;

Deno.test("the libraries install together, and their types pass a strict compiler", async () => {
  await using folder = await temporaryFolder();
  const rooms = ["wire", "transport", "client"];
  const packages = rooms.map((room) => `${ROOT}dist/felix-${room}-${VERSION}.tgz`);
  packages.push(`${ROOT}dist/felix-${VERSION}.tgz`);
  const compiler = ["typescript@5.9.3", "@types/node@20"];
  await run("npm", ["install", "--ignore-scripts", ...packages, ...compiler], folder.path);
  for (const room of rooms) await Deno.stat(`${folder.path}/node_modules/@felix/${room}/LICENSE`);
  await Deno.writeTextFile(`${folder.path}/program.mts`, PROGRAM);
  const strict = ["--strict", "--exactOptionalPropertyTypes", "--noUncheckedIndexedAccess"];
  const how = ["--noEmit", "--module", "nodenext", "--target", "esnext", "--types", "node"];
  await run("npx", ["tsc", ...strict, ...how, "program.mts"], folder.path);
  await run(
    "node",
    ["--input-type=module", "--eval", 'await import("@felix/client")'],
    folder.path,
  );
});
