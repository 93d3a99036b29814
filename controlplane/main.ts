// Entry point of the control plane. Exit codes: 0 clean, 1 runtime failure, 2 invalid settings, 70
// internal error.

import { RaftError, readFlags } from "@felix/raft";
import {
  bypassProxyFor,
  ConfigError,
  EXIT,
  lineWriter,
  PROCESS_SETTINGS,
  ProcessRequests,
  resolveSettings,
  settingsIn,
  Supervisor,
} from "@felix/service";
import { requireFileLocks } from "@felix/service/internal";
import { dirname, resolve } from "@std/path";
import { runMembers } from "./local/local_group.ts";
import { holdState, openLocalGroup, variablesOf } from "./local/local_members.ts";
import { DEFAULT_STATE, parseCommand, USAGE } from "./local/local_arguments.ts";
import type { Command } from "./local/local_arguments.ts";
import { OperatorAccess } from "./local/operator_access.ts";
import { runInstance } from "./process/run_instance.ts";

const out = lineWriter(Deno.stdout);
const err = lineWriter(Deno.stderr);
const read = (name: string) => Deno.env.get(name);

async function main(args: readonly string[]): Promise<number> {
  bypassProxyFor();
  try {
    const command = parseCommand(args, read("FELIX_RAFT_PEERS") !== undefined);
    if (command.kind !== "help") requireFileLocks();
    switch (command.kind) {
      case "help":
        out(USAGE);
        return EXIT.clean;
      case "member":
        return await runInstance({
          read: readFlags(command.flags, read),
          isInMemory: false,
          out,
          err,
        });
      case "local":
        return await (command.members === 1 ? runAlone(command) : runGroup(command));
    }
  } catch (error) {
    if (!isInvalidConfig(error)) throw error;
    err(`controlplane: ${error.message}\n`);
    return EXIT.configuration;
  }
}

/** Whether the error is an invalid control plane or Raft setting. */
function isInvalidConfig(error: unknown): error is Error {
  return error instanceof ConfigError ||
    (error instanceof RaftError && error.code === "invalid_config");
}

type Local = Extract<Command, { kind: "local" }>;

function greet(file: string): void {
  err(`\ncontrol plane: ready; ${file} has its address and the path of an operator token\n\n`);
  // A broker looks only in the default directory, and a launcher starts its own brokers.
  if (dirname(file) !== resolve(DEFAULT_STATE) || read("FELIX_STOP_WITH_STDIN")) return;
  err("Start a broker, from a second terminal in this folder:\n\n  deno task broker\n\n");
}

async function runAlone({ state, isInMemory }: Local): Promise<number> {
  const directory = resolve(state);
  const group = openLocalGroup(directory, 1);
  holdState(directory);
  const own = variablesOf(group, group.members[0]!, directory);
  return await runInstance({
    // Variables set by the user take precedence.
    read: (name) => read(name) ?? own[name],
    isInMemory,
    out,
    err,
    serving: ({ listeners: { api, metrics, bootstrap } }) => {
      const ports = { api: api.port, metrics: metrics.port };
      const member = { ...group.members[0]!, ...ports, bootstrap: bootstrap?.port ?? 0 };
      const reachable = { ...group, members: [member] };
      const pids = new Map([[member.id, Deno.pid]]);
      const access = new OperatorAccess({
        group: reachable,
        probeHost: metrics.address.replace(/:\d+$/, "").replace(
          /^(0\.0\.0\.0|\[::\])$/,
          "127.0.0.1",
        ),
        scheme: read("FELIX_CONTROLPLANE_TLS_CERT") === undefined ? "http" : "https",
        directory,
        pids,
        reached: greet,
        err,
      });
      return () => access.close();
    },
  });
}

async function runGroup({ state, members }: Local): Promise<number> {
  const directory = resolve(state);
  const group = openLocalGroup(directory, members);
  holdState(directory);
  const pids = new Map<number, number>();
  const access = new OperatorAccess({
    group,
    scheme: "http",
    directory,
    pids,
    reached: greet,
    err,
  });
  const resolved = resolveSettings(settingsIn(PROCESS_SETTINGS), { read });
  const requests = new ProcessRequests(resolved.boolean("FELIX_STOP_WITH_STDIN"));
  const supervisor = new Supervisor();
  requests.handle(supervisor.actions);
  const started = (id: number, pid: number): void => {
    pids.set(id, pid);
    access.refresh();
  };
  const code = await runMembers(supervisor, { group, directory, started, err });
  requests.close();
  access.close();
  return code;
}

if (import.meta.main) {
  main(Deno.args).then(
    (code) => Deno.exit(code),
    (error) => {
      err(`controlplane: internal error: ${error?.stack ?? error}\n`);
      Deno.exit(EXIT.internal);
    },
  );
}
