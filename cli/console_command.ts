// `felix console`: serves the web console locally with the command's credentials. The tokens go
// only to the browser that opens the printed link.

import { InvalidArgumentError } from "@felix/client";
import type { ConnectOptions } from "@felix/client";
import { adminOptions } from "./admin/access.ts";
import type { Call } from "./call.ts";
import type { Command } from "./command.ts";
import { usageError } from "./flags.ts";

async function tokenFrom(source: ConnectOptions["token"]): Promise<string> {
  if (typeof source === "string") return source;
  return await (typeof source === "function" ? source() : source.token());
}

async function serve(call: Call): Promise<void> {
  const { host, flags } = call;
  const port = flags.count("port") ?? 0;
  if (port > 65_535) usageError("--port is at most 65535");
  const admin = await adminOptions(call, false);
  // Fail here, rather than in the browser, if no token is available.
  await tokenFrom(admin.token);
  // Broker settings are optional: the console gets the broker addresses from the control plane.
  const brokers = await call.connectOptions().catch((error) => {
    if (error instanceof InvalidArgumentError) return null;
    throw error;
  });
  const { caCerts = [], caFile } = brokers?.tls ?? {};
  const brokerCa = caFile === undefined ? null : await call.textOf(String(caFile));
  const print = (link: string) => call.print({ link }, `${link}\n`);
  const { serveLocalConsole } = await import("@felix/console");
  const served = await serveLocalConsole({
    controlPlanes: [admin.url].flat(),
    caCerts: [...admin.caCerts ?? [], ...caCerts, ...brokerCa === null ? [] : [brokerCa]],
    namespace: admin.namespace ?? brokers?.namespace ?? "default",
    token: (audience) =>
      tokenFrom(audience === "felix-broker" && brokers !== null ? brokers.token : admin.token),
    port,
    onLink: print,
  });
  if (!call.json) {
    host.err("Each link signs in one browser; then the next is printed. Stop with Ctrl-C.\n");
  }
  print(served.link());
  await served.finished;
}

export const CONSOLE_COMMAND: Command = {
  name: "console",
  takes: "",
  summary: "serve the web console on this machine, and print a one-time link that signs in",
  flags: { port: { takes: "N", summary: "port on 127.0.0.1; default a free one" } },
  examples: ["console", "console --context prod/admin --port 8440"],
  run: serve,
};
