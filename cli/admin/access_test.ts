// How admin commands locate the control plane, for each source of settings.

import { assertEquals, assertRejects } from "@std/assert";
import { InvalidArgumentError } from "@felix/client";
import { Call } from "../call.ts";
import { FlagValues } from "../flags.ts";
import type { CommandHost } from "../host.ts";
import { adminOptions, CONTROL_PLANE_FILE } from "./access.ts";

const LOCAL = JSON.stringify({
  members: [{ id: 1, api: "http://127.0.0.1:1" }, { id: 2, api: "http://[::1]:2" }],
  tokenFile: "/state/operator.token",
  caFile: null,
});

/** The options that a command would use with these flags, variables and files. */
async function options(
  flags: Record<string, string>,
  environment: Record<string, string>,
  files: Record<string, string> = { [CONTROL_PLANE_FILE]: LOCAL },
) {
  const host: Partial<CommandHost> = {
    environment: { FELIX_CLI_CONFIG: "contexts", ...environment },
    readFile(path) {
      const text = files[path];
      if (text !== undefined) return Promise.resolve(new TextEncoder().encode(text));
      return Promise.reject(Object.assign(new Error(path), { code: "ENOENT" }));
    },
  };
  const call = new Call(host as CommandHost, [], new FlagValues(new Map(Object.entries(flags))));
  const { url, token, ...rest } = await adminOptions(call, false);
  return { url, token: typeof token === "string" ? token : "from a file", ...rest };
}

Deno.test("admin commands default to the control plane in the current directory", async () => {
  const local = ["http://127.0.0.1:1", "http://[::1]:2"];
  // Admin commands ignore `FELIX_AUTH_TOKEN`, which is a token for brokers.
  const environment = { FELIX_AUTH_TOKEN: "broker", FELIX_AUTH_TENANT: "t2" };
  assertEquals(await options({}, environment), { url: local, token: "from a file", tenant: "t2" });
  assertEquals((await options({ token: "mine" }, {})).token, "mine");
  const elsewhere = { FELIX_CONTROLPLANE_URL: "http://a, http://b" };
  await assertRejects(() => options({}, elsewhere), InvalidArgumentError, "no token");
  const { url } = await options({ token: "mine" }, elsewhere);
  assertEquals(url, ["http://a", "http://b"]);
  assertEquals((await options({ controlplane: "http://c", token: "x" }, elsewhere)).url, [
    "http://c",
  ]);
});

Deno.test("a controlplane.json naming a remote host is used only if passed by flag", async () => {
  const files = { [CONTROL_PLANE_FILE]: LOCAL.replace("127.0.0.1", "127.example"), bad: "{}" };
  await assertRejects(() => options({}, {}, files), InvalidArgumentError, "no control plane");
  const { url } = await options({ "controlplane-file": CONTROL_PLANE_FILE }, {}, files);
  assertEquals(url[0], "http://127.example:1");
  const bad = options({ "controlplane-file": "bad" }, {}, files);
  await assertRejects(() => bad, InvalidArgumentError, "start it again");
});

Deno.test("admin commands use the address, token and CA of the context that is named", async () => {
  const files = {
    [CONTROL_PLANE_FILE]: LOCAL,
    contexts:
      '[contexts.shop]\ncontrolplane = "https://shop"\ntoken = "kept"\nca-file = "ca.pem"\n',
    "ca.pem": "a certificate",
  };
  assertEquals(await options({ context: "shop" }, {}, files), {
    url: ["https://shop"],
    token: "kept",
    caCerts: ["a certificate"],
  });
});
