// Runs the README's example from an installed package under conditions that are ordinary on other
// people's machines.

import { assert, assertEquals } from "@std/assert";
import { existsSync } from "node:fs";
import { freePorts } from "../../tests/support/free_ports.ts";
import { poll } from "../../tests/support/poll.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { ORDER_PRINTS, readme } from "./readme.ts";
import { run } from "./run.ts";

interface Condition {
  /** The name of the project's folder. */
  readonly folder?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Whether to run as a user who may write only to that folder. */
  readonly isUnprivileged?: boolean;
  /** Further flags of `felix dev`. */
  readonly flags?: readonly string[];
}

const NOBODY = 65534;
const ODD_NAME = `it's "#1", 100% (für $USER) & more?`;
const FELIX = "node_modules/.bin/felix";

async function conditionsIn(base: string): Promise<Record<string, Condition>> {
  const proxy = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const proxies = ["HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "http_proxy", "https_proxy"];
  await Deno.mkdir(`${base}/home`, { mode: 0o555 });
  return {
    "a proxy that is down": {
      env: {
        ...Object.fromEntries(proxies.map((name) => [name, proxy])),
        NO_PROXY: "",
        no_proxy: "",
      },
    },
    "an odd path": { folder: ODD_NAME },
    "a cluster in an odd path": { folder: `${ODD_NAME} 2`, flags: ["--cluster"] },
    "a user who is not root, with a read-only home": {
      env: { HOME: `${base}/home`, XDG_CACHE_HOME: "", DENO_DIR: "" },
      isUnprivileged: true,
    },
    "another locale and time zone": { env: { LC_ALL: "tr_TR.UTF-8", TZ: "Asia/Kathmandu" } },
  };
}

/** Installs `tarball` once, and runs one step for each condition. */
export async function checkConditions(context: Deno.TestContext, tarball: string): Promise<void> {
  await using base = await temporaryFolder();
  await Deno.chmod(base.path, 0o755);
  const installed = `${base.path}/installed`;
  await Deno.mkdir(installed);
  await run("npm", ["install", "--prefix", ".", `@felix/client@file:${tarball}`], installed);
  await Deno.writeTextFile(`${installed}/order.mjs`, await readme("job.step"));
  // Node may be installed where another user cannot read it.
  const node = `${base.path}/node`;
  await Deno.copyFile((await run("node", ["--print", "process.execPath"], ".")).trim(), node);
  // Unpack Deno's executable now, in case npm has skipped its install script.
  await run(node, [FELIX, "--help"], installed);
  for (const [name, condition] of Object.entries(await conditionsIn(base.path))) {
    await context.step(name, async () => {
      const folder = `${base.path}/${condition.folder ?? name}`;
      await run("cp", ["-al", installed, folder], ".");
      await runExample(node, folder, condition);
    });
  }
}

async function runExample(node: string, cwd: string, condition: Condition): Promise<void> {
  const user = condition.isUnprivileged && Deno.uid() === 0 ? { uid: NOBODY, gid: NOBODY } : null;
  if (user !== null) await Deno.chown(cwd, user.uid, user.gid);
  const variables = Object.entries({ ...Deno.env.toObject(), ...condition.env });
  const env = Object.fromEntries(variables.filter(([, value]) => value !== ""));
  const start = (...args: string[]) =>
    new Deno.Command(node, {
      args,
      cwd,
      env,
      clearEnv: true,
      ...user,
      stdout: "piped",
      stderr: "piped",
    })
      .spawn();
  const printed = async (child: Deno.ChildProcess) => {
    const { success, stdout, stderr } = await child.output();
    assert(success, new TextDecoder().decode(stderr));
    return new TextDecoder().decode(stdout);
  };
  const dev = start(FELIX, "dev", "--port", "0", "--metrics-port", "0", ...condition.flags ?? []);
  let hasEnded = false;
  const ended = printed(dev).finally(() => hasEnded = true);
  ended.catch(() => {});
  try {
    const isReady = () => hasEnded || existsSync(`${cwd}/.felix/dev.json`);
    await poll(isReady, { deadlineMs: 300_000, what: "a broker" });
    assertEquals(await printed(start("order.mjs")), ORDER_PRINTS);
    await printed(start(FELIX, "stream", "create", "INVOICES"));
    await printed(start(FELIX, "pub", "INVOICES", "hello"));
  } finally {
    if (!hasEnded) dev.kill("SIGTERM");
    await ended;
  }
}
