// Starts a server from the source, for `felix dev` and the other servers in a clone. An installed
// launcher starts their bundles itself. Rule: the server never outlives this process.

import { fileURLToPath } from "node:url";
import { MEMORY_HELPERS, type ServerName, SERVERS } from "./programs.ts";

const pathOf = (source: string) => fileURLToPath(new URL(`../${source}`, import.meta.url));

function printedBy(helper: string, permission: string, env: Record<string, string> = {}): string {
  const args = ["run", "--no-config", permission, pathOf(helper)];
  const { stdout } = new Deno.Command(Deno.execPath(), { args, env }).outputSync();
  return new TextDecoder().decode(stdout);
}

/** The variables that tell a server its memory, and size a broker's heap by it. */
function memoryVariables(name: ServerName): Record<string, string> {
  const memory = { FELIX_MEMORY_BYTES: printedBy(MEMORY_HELPERS.memory_limit, "-A") };
  if (memory.FELIX_MEMORY_BYTES === "") return {};
  // The other servers size the heaps of the brokers that they start.
  if (name !== "broker") return memory;
  return { ...memory, DENO_V8_FLAGS: printedBy(MEMORY_HELPERS.heap_size, "-E", memory) };
}

/** Runs a server in the caller's directory, and resolves to its exit code. */
export async function runServer(name: ServerName, args: readonly string[]): Promise<number> {
  const { flags, source } = SERVERS[name];
  // The server stops when this pipe closes, which it does even if this process is killed.
  const hasPipe = !Deno.env.has("FELIX_STOP_WITH_STDIN");
  const child = new Deno.Command(Deno.execPath(), {
    args: ["run", `--config=${pathOf("deno.json")}`, ...flags, pathOf(source), ...args],
    // `deno task` runs in the project root and passes the caller's directory in INIT_CWD.
    cwd: Deno.env.get("INIT_CWD") ?? Deno.cwd(),
    env: { ...memoryVariables(name), ...hasPipe && { FELIX_STOP_WITH_STDIN: "true" } },
    stdin: hasPipe ? "piped" : "inherit",
  }).spawn();
  // A terminal sends Ctrl-C to the server too, and a second signal would cut its drain short.
  Deno.addSignalListener("SIGINT", () => {
    if (!Deno.stdin.isTerminal()) child.kill("SIGINT");
  });
  if (Deno.build.os !== "windows") {
    for (const signal of ["SIGTERM", "SIGHUP"] as const) {
      Deno.addSignalListener(signal, () => child.kill(signal));
    }
  }
  return (await child.status).code;
}
