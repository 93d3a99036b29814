// The programs of Felix, with their flags and permissions. The tasks of `deno.json`, `felix dev` in
// a clone and the installed launchers all start them from this table. As a program, this file
// prints the arguments of `deno run` for the named program, which is how a task reads them.

import { BROKER_V8_FLAGS } from "@felix/broker/launch";

/** How `deno run` starts a program. */
export interface Program {
  /** The entry point, from the root of the repository. */
  readonly source: string;
  readonly flags: readonly string[];
}

const FILES_AND_VARIABLES = ["--allow-read", "--allow-write", "--allow-env"];

/** The programs that `felix NAME` starts in a process of their own, with their help text. */
export const SERVERS = {
  dev: {
    summary: "start a broker for development on this machine",
    source: "broker/dev/dev.ts",
    flags: ["--allow-net=127.0.0.1", ...FILES_AND_VARIABLES, "--allow-run"],
  },
  server: {
    summary: "start one machine of a cluster that `cluster init` prepared",
    source: "broker/machine/main.ts",
    flags: ["--allow-net", ...FILES_AND_VARIABLES, "--allow-run", "--allow-sys"],
  },
  broker: {
    summary: "start a broker with your own settings",
    source: "broker/main.ts",
    flags: [
      "--allow-net",
      ...FILES_AND_VARIABLES,
      "--allow-sys=statfs,systemMemoryInfo",
      BROKER_V8_FLAGS,
    ],
  },
  controlplane: {
    summary: "start a control plane member",
    source: "controlplane/main.ts",
    flags: ["--allow-net", ...FILES_AND_VARIABLES, "--allow-run", "--allow-sys"],
  },
} as const;

export type ServerName = keyof typeof SERVERS;

/** Every program that a user starts, by the name of its task and of its bundle. */
export const PROGRAMS: Readonly<Record<ServerName | "felix", Program>> = {
  ...SERVERS,
  felix: { source: "felix.ts", flags: ["--allow-net", ...FILES_AND_VARIABLES, "--allow-sys"] },
};

/** The programs that print a server's memory variables before it starts, by their bundles. */
export const MEMORY_HELPERS = {
  heap_size: "broker/memory/heap_size.ts",
  memory_limit: "broker/memory/memory_limit.ts",
} as const;

export function isServer(name: string): name is ServerName {
  return Object.hasOwn(SERVERS, name);
}

if (import.meta.main) {
  const { flags, source } = PROGRAMS[Deno.args[0] as keyof typeof PROGRAMS];
  Deno.stdout.writeSync(new TextEncoder().encode([...flags, source].join(" ")));
}
