// Collects Felix's public names other than types: settings, commands, flags and metrics. Each comes
// from its definition, or from a page that other tests check against it.

import { configFromEnv } from "@felix/client";
import { CONTROL_GROUP, ReplicatedCluster } from "../cluster/replication/replicated_cluster.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";

/** Details by name: a variable's file key, a command's flags or a metric's type. */
export type Names = Map<string, Set<string>>;

const PAGES = [
  "docs/reference/configuration.md",
  "docs/reference/commands.md",
  "docs/reference/control-plane.md",
];
const PROGRAMS = ["broker/main.ts", "broker/dev/dev.ts", "controlplane/main.ts"];

export async function todaysNames(): Promise<Names> {
  const names: Names = new Map();
  const add = (name: string, ...what: string[]) => {
    names.set(name, new Set([...names.get(name) ?? [], ...what]));
  };
  for (const path of PAGES) {
    const page = await Deno.readTextFile(new URL(path, REPOSITORY_ROOT));
    for (const [, name] of page.matchAll(/\b(FELIX_[A-Z_]+[A-Z])\b/g)) add(name!);
    for (const [, name, key] of page.matchAll(/`(FELIX_\w+)`(?: *\|| \() ?`([\w.]+)`/g)) {
      add(name!, key!);
    }
  }
  for (const name of clientVariables()) add(name);
  for (const [command, flags] of await commands()) add(command, ...flags);
  for (const program of PROGRAMS) add(program, ...flagsIn(await helpOf(program)));
  await using cluster = await ReplicatedCluster.start(CONTROL_GROUP);
  const pages = await Promise.all([
    ...cluster.brokers.map((broker) => broker.metricsPage()),
    ...cluster.controlPlane.members.map(async ({ metrics }) =>
      await (await fetch(`${metrics}/metrics`)).text()
    ),
  ]);
  for (const page of pages) {
    for (const [, name, type] of page.matchAll(/^# TYPE (\w+) (\w+)$/gm)) add(name!, type!);
  }
  return names;
}

/** The variables that `configFromEnv` reads. */
function clientVariables(): string[] {
  const asked: string[] = [];
  configFromEnv(new Proxy({}, { get: (_, name) => void asked.push(String(name)) }));
  return asked;
}

async function commands(): Promise<[string, string[]][]> {
  const page = await Deno.readTextFile(new URL("docs/reference/commands.md", REPOSITORY_ROOT));
  const [general, ...sections] = page.split(/^\*\*`/m);
  return [
    ["felix", flagsIn(general!)],
    ...sections.flatMap((text) => {
      const [command] = /^[a-z-]+(?: [a-z-]+)*/.exec(text)!;
      const aliases = [...text.matchAll(/ Alias: `([a-z -]+)`/g)].map(([, alias]) => alias!);
      return [command, ...aliases].map((
        name,
      ): [string, string[]] => [`felix ${name}`, flagsIn(text)]);
    }),
  ];
}

async function helpOf(program: string): Promise<string> {
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "--allow-all", program, "--help"],
    cwd: REPOSITORY_ROOT,
  }).output();
  return new TextDecoder().decode(stdout);
}

/** The command-line flags that begin a line of help text or a row of a Markdown table. */
function flagsIn(text: string): string[] {
  return [...text.matchAll(/^(?: {2}|\| `)(?:-\w, )?(--[a-z-]+)/gm)].map(([, flag]) => flag!);
}

// `deno run -A tests/compatibility/names.ts COMMIT` records this checkout as the last release.
if (import.meta.main) {
  const [release] = Deno.args;
  if (release === undefined) throw new TypeError("usage: names.ts COMMIT");
  const lines = [...await todaysNames()].map(([name, what]) => [`${name}:`, ...what].join(" "));
  const folder = new URL("released/", import.meta.url);
  await Deno.remove(folder, { recursive: true });
  await Deno.mkdir(new URL(release, folder), { recursive: true });
  await Deno.writeTextFile(new URL(`${release}/names.txt`, folder), `${lines.sort().join("\n")}\n`);
  await Deno.writeTextFile(new URL("releases.txt", folder), `${release}\n`);
}
