// Parses the arguments of `deno task controlplane`.

import { ConfigError, readArguments } from "@felix/service";

export const USAGE = `usage: deno task controlplane [--state DIR] [--memory]
       deno task controlplane --peers [--state DIR]
       deno task controlplane --peers 1=HOST:PORT,2=... --node-id 1 --data-dir DIR ...

  without --peers     a single member with its own Raft log
  --peers             a group of three processes on this machine, for development
  --peers 1=...       one member of a group, for production; also from FELIX_RAFT_PEERS
  --state DIR         state directory (default .felix/controlplane); DIR/controlplane.json has
                      the address and the path of an operator token
  --memory            keep all state in memory: nothing survives a restart

controlplane/README.md lists all settings.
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
  const { state = ".felix/controlplane", memory: isInMemory = false } = readArguments(args, {
    state: { type: "string" },
    memory: { type: "boolean" },
    peers: { type: "boolean" },
  });
  if (isInMemory && isBare) {
    throw new ConfigError("bad_argument", "--memory is for one process: drop --peers");
  }
  return { kind: "local", members: isBare ? 3 : 1, isInMemory, state };
}
