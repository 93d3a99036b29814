// Parses the arguments of `deno task controlplane`.

import { ConfigError, readArguments } from "@felix/service";

export const DEFAULT_STATE = ".felix/controlplane";

export const USAGE = `usage: deno task controlplane [--state DIR] [--memory]
       deno task controlplane --peers [--state DIR]
       deno task controlplane --peers 1=HOST:PORT,2=... --node-id 1 --data-dir DIR
                              --cluster-id NAME [--initial-cluster-state new]

  without --peers     a single member with its own Raft log
  --peers             a group of three processes on this machine, for development
  --peers 1=...       one member of a group, for production; also from FELIX_RAFT_PEERS
  --state DIR         state directory (default .felix/controlplane); DIR/controlplane.json has
                      the address and the path of an operator token
  --memory            keep all state in memory: nothing survives a restart

For one member of a group:

  --node-id N         this member's id; the member listens on its port in --peers
  --data-dir DIR      this member's data directory
  --cluster-id NAME   the group's name, the same for all members
  --initial-cluster-state new
                      create the group; leave it out once the group exists
  --raft-bind IP:PORT listen for the other members on this address only

A complete group of three. On separate machines, list their addresses, give each the same token,
leave out the two BIND variables, and set FELIX_CONTROLPLANE_TLS_CERT and _KEY, and
FELIX_RAFT_TLS_CERT, _KEY and _CA:

  export FELIX_RAFT_PEER_TOKEN=$(openssl rand -hex 32)
  for n in 1 2 3; do
    FELIX_CONTROLPLANE_BIND=127.0.0.1:710$n FELIX_CONTROLPLANE_METRICS_BIND=127.0.0.1:720$n \\
    deno task controlplane --peers 1=127.0.0.1:7001,2=127.0.0.1:7002,3=127.0.0.1:7003 \\
      --node-id $n --data-dir .felix/member-$n --cluster-id trial --initial-cluster-state new &
  done

docs/cluster-manual.md shows how brokers join it.
docs/reference/control-plane.md lists all settings.
`;

export type Command =
  | { readonly kind: "help" }
  /** One member of a group configured by flags and environment variables. */
  | { readonly kind: "member"; readonly flags: readonly string[] }
  | {
    readonly kind: "local";
    readonly members: 1 | 3;
    readonly isInMemory: boolean;
    readonly state: string;
  };

/** Parses the arguments. `hasGroup`: the environment configures a group. @throws {ConfigError} */
export function parseCommand(args: readonly string[], hasGroup: boolean): Command {
  if (args.includes("--help") || args.includes("-h")) return { kind: "help" };
  const at = args.findIndex((word) => word === "--peers" || word.startsWith("--peers="));
  const isBare = args[at] === "--peers" && (args[at + 1] ?? "--").startsWith("--");
  if ((at >= 0 && !isBare) || (hasGroup && !args.includes("--memory"))) {
    return { kind: "member", flags: args };
  }
  const { state = DEFAULT_STATE, memory: isInMemory = false } = readArguments(args, {
    state: { type: "string" },
    memory: { type: "boolean" },
    peers: { type: "boolean" },
  });
  if (isInMemory && isBare) {
    throw new ConfigError("bad_argument", "--memory is for one process: drop --peers");
  }
  return { kind: "local", members: isBare ? 3 : 1, isInMemory, state };
}
