// An npm registry on loopback, for the test of a release. Rule: nothing that is published to it
// leaves the machine. It stores one scope, which has no uplink. Every other package is read from
// the registry that npm is configured with, and cannot be published.

import { freePorts } from "../../tests/support/free_ports.ts";
import { installedPeer } from "../../tests/support/install.ts";
import { poll } from "../../tests/support/poll.ts";
import { run } from "../npm/run.ts";

const VERDACCIO = "6.10.4";

export interface LocalRegistry extends AsyncDisposable {
  /** Options that send a call of npm to this registry, whatever else npm is configured with. */
  readonly npmFlags: readonly string[];
  /** The environment of a user whose npm installs from this registry. */
  readonly env: Readonly<Record<string, string>>;
}

/** Starts Verdaccio with its files in the existing `folder`. It accepts publishes to `scope`. */
export async function startRegistry(folder: string, scope: string): Promise<LocalRegistry> {
  const script = `npm install --silent --prefix . verdaccio@${VERDACCIO}`;
  const installation = await installedPeer(`verdaccio-${VERDACCIO}`, script);
  const uplink = await run("npm", ["config", "get", "registry"], folder);
  const [port] = await freePorts(1);
  const address = `127.0.0.1:${port}`;
  const url = `http://${address}/`;
  const configuration = {
    listen: address,
    storage: `${folder}/storage`,
    uplinks: { usual: { url: uplink.trim(), cache: false, timeout: "120s" } },
    packages: {
      [`@${scope}/*`]: { access: "$all", publish: "$all" },
      // Without an uplink, a dependency that has missed its alias fails to install.
      "@felix/*": { access: "$all" },
      "**": { access: "$all", proxy: "usual" },
    },
    web: { enable: false },
    log: { type: "stdout", level: "error" },
  };
  await Deno.writeTextFile(`${folder}/config.yaml`, JSON.stringify(configuration));
  // This file replaces the user's own, so npm has no login elsewhere. npm publishes only with a
  // token, although this registry needs none.
  const npmrc = [`@${scope}:registry=${url}`, `//${address}/:_authToken=none`, "audit=false"];
  await Deno.writeTextFile(`${folder}/npmrc`, npmrc.join("\n"));

  const server = new Deno.Command("node", {
    args: [`${installation}/node_modules/.bin/verdaccio`, "--config", `${folder}/config.yaml`],
    stdin: "null",
  }).spawn();
  const stop = async (): Promise<void> => {
    server.kill("SIGKILL");
    await server.status;
  };
  try {
    const ping = async () => await (await fetch(`${url}-/ping`)).text();
    await poll(ping, { deadlineMs: 120_000, everyMs: 200, what: "the registry" });
  } catch (error) {
    await stop();
    throw error;
  }
  const settings = { registry: url, userconfig: `${folder}/npmrc`, cache: `${folder}/cache` };
  const npmFlags = [`--@${scope}:registry=${url}`];
  const env: Record<string, string> = {};
  for (const [name, value] of Object.entries(settings)) {
    npmFlags.push(`--${name}=${value}`);
    // Only in lowercase, which Deno ignores. It would otherwise fetch all of its packages again.
    env[`npm_config_${name}`] = value;
  }
  return { npmFlags, env, [Symbol.asyncDispose]: stop };
}
