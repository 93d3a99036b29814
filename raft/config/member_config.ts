// Reads a member's settings from `FELIX_RAFT_*` and flags (spec/raft.md §12). A missing or invalid
// setting prevents startup, with an error that names the variable.

import { parseArgs } from "node:util";
import type { Member } from "../core/configuration.ts";
import { isAddress, isMemberId } from "../core/configuration.ts";
import { DEFAULT_TIMING } from "../core/timing.ts";
import type { Timing } from "../core/timing.ts";
import type { MemberSettings } from "../member/settings.ts";
import type { PeerTls } from "../peers/peer_link.ts";
import { RaftError } from "../raft_error.ts";
import { DEFAULT_SNAPSHOT_POLICY } from "../snapshot/snapshot_builder.ts";

/** Returns the value of an environment variable, or `undefined`. */
export type ReadVariable = (name: string) => string | undefined;

/** Command-line flags and the variables they override. */
const RAFT_FLAGS: Readonly<Record<string, string>> = {
  "--node-id": "FELIX_RAFT_NODE_ID",
  "--data-dir": "FELIX_RAFT_DATA_DIR",
  "--peers": "FELIX_RAFT_PEERS",
  "--raft-bind": "FELIX_RAFT_BIND_ADDR",
  "--cluster-id": "FELIX_RAFT_CLUSTER_ID",
  "--initial-cluster-state": "FELIX_RAFT_INITIAL_CLUSTER_STATE",
};

/**
 * Wraps `read` so that flags (`--node-id 1` or `--node-id=1`) override variables. Throws
 * `invalid_config` for an unknown flag or a missing value.
 */
export function readFlags(args: readonly string[], read: ReadVariable): ReadVariable {
  const given = new Map<string, string>();
  const options = Object.fromEntries(
    Object.keys(RAFT_FLAGS).map((flag) => [flag.slice(2), { type: "string" } as const]),
  );
  for (const token of parseArgs({ args: [...args], options, strict: false, tokens: true }).tokens) {
    if (token.kind !== "option") throw invalid(args[token.index]!, "is not known");
    const name = RAFT_FLAGS[token.rawName];
    if (name === undefined) throw invalid(token.rawName, "is not known");
    if (token.value === undefined) throw invalid(token.rawName, "needs a value");
    given.set(name, token.value);
  }
  return (name) => given.get(name) ?? read(name);
}

const MIN_TOKEN_CHARACTERS = 32;
const DEFAULT_PORT = 8444;
const REQUIRED_FLAGS = ["--peers", "--node-id", "--data-dir", "--cluster-id"];
const TLS_VARIABLES = ["FELIX_RAFT_TLS_CERT", "FELIX_RAFT_TLS_KEY", "FELIX_RAFT_TLS_CA"];

/**
 * Reads a member's settings; `readFile` loads files that variables point to. Throws
 * `invalid_config`, naming every missing variable, or else the first invalid one.
 */
export function readMemberSettings(
  read: ReadVariable,
  readFile: (path: string) => string,
): MemberSettings {
  checkComplete(read);
  const memberId = Number(needed(read, "FELIX_RAFT_NODE_ID"));
  const members = readMembers(needed(read, "FELIX_RAFT_PEERS"));
  if (!members.some(({ id }) => id === memberId)) {
    throw invalid("FELIX_RAFT_NODE_ID", "has to be one of FELIX_RAFT_PEERS");
  }
  const initialState = read("FELIX_RAFT_INITIAL_CLUSTER_STATE") ?? "existing";
  if (initialState !== "new" && initialState !== "existing") {
    throw invalid("FELIX_RAFT_INITIAL_CLUSTER_STATE", "is `new` or `existing`");
  }
  const { everyEntries, keptEntries, everyBytes } = DEFAULT_SNAPSHOT_POLICY;
  const bind = readAddress("FELIX_RAFT_BIND_ADDR", read);
  const settings: MemberSettings = {
    memberId,
    clusterId: needed(read, "FELIX_RAFT_CLUSTER_ID"),
    directory: needed(read, "FELIX_RAFT_DATA_DIR"),
    members,
    ...bind ?? defaultBind(members, memberId, mayLeaveLoopback(read)),
    token: readToken(read, readFile),
    tls: readTls(read, readFile),
    initialState,
    ...(flag(read, "FELIX_RAFT_FOUND_WITH_ALL") ? { foundsWithAll: true } : {}),
    ...(flag(read, "FELIX_RAFT_JOIN") ? { joins: true } : {}),
    timing: readTiming(read),
    snapshots: {
      everyEntries: whole(read, "FELIX_RAFT_SNAPSHOT_LOGS_SINCE_LAST", everyEntries, 1),
      keptEntries: whole(read, "FELIX_RAFT_LOGS_KEPT_BEHIND_SNAPSHOT", keptEntries, 0),
      everyBytes,
    },
    writeTimeoutMs: whole(read, "FELIX_RAFT_WRITE_TIMEOUT_MS", 10_000, 1),
    readyMaxLag: whole(read, "FELIX_RAFT_READY_MAX_LAG", 1000, 1),
  };
  checkEncrypted(read, members);
  if (!isLoopback(settings.hostname) && !mayLeaveLoopback(read)) {
    throw unencrypted("FELIX_RAFT_BIND_ADDR", `${settings.hostname}:${settings.port}`);
  }
  return settings;
}

/**
 * Refuses to send the peer token and the state to another machine in plain HTTP, unless a setting
 * asks for it. Throws `invalid_config`.
 */
export function checkEncrypted(read: ReadVariable, members: readonly Member[]): void {
  if (mayLeaveLoopback(read)) return;
  const remote = members.find(({ address }) => !isLoopback(hostOf(address)));
  if (remote !== undefined) throw unencrypted("FELIX_RAFT_PEERS", remote.address);
}

function mayLeaveLoopback(read: ReadVariable): boolean {
  return flag(read, "FELIX_RAFT_PLAINTEXT") || read("FELIX_RAFT_TLS_CERT") !== undefined;
}

function unencrypted(name: string, address: string): RaftError {
  return invalid(
    name,
    `has ${address}, where secrets would travel unencrypted: set FELIX_RAFT_TLS_CERT, _KEY and ` +
      "_CA, or use loopback addresses, or set FELIX_RAFT_PLAINTEXT=true if the network encrypts " +
      "the traffic",
  );
}

function hostOf(address: string): string {
  return address.replace(/^\[|\]?:\d+$/g, "").replace(/^localhost$/, "127.0.0.1");
}

function isLoopback(host: string): boolean {
  return /^(127(\.\d+){3}|::1|localhost)$/.test(host);
}

function checkComplete(read: ReadVariable): void {
  const isSet = (name: string) => (read(name)?.trim() ?? "") !== "";
  const missing = REQUIRED_FLAGS.filter((name) => !isSet(RAFT_FLAGS[name]!))
    .map((name) => `${RAFT_FLAGS[name]} (or ${name})`);
  const hasToken = isSet("FELIX_RAFT_PEER_TOKEN") || isSet("FELIX_RAFT_PEER_TOKEN_FILE");
  if (!hasToken && !flag(read, "FELIX_RAFT_INSECURE_PEERS")) {
    missing.push(
      `FELIX_RAFT_PEER_TOKEN (a shared secret of ${MIN_TOKEN_CHARACTERS} characters or more)`,
    );
  }
  if (TLS_VARIABLES.some(isSet)) missing.push(...TLS_VARIABLES.filter((name) => !isSet(name)));
  if (missing.length === 0) return;
  const hint = isSet("FELIX_RAFT_INITIAL_CLUSTER_STATE")
    ? ""
    : "; to create a group, also give --initial-cluster-state new";
  throw invalid(missing.join(", "), `${missing.length === 1 ? "is" : "are"} needed${hint}`);
}

/**
 * Where a member listens without `FELIX_RAFT_BIND_ADDR`: on its listed port, and on the default
 * port, to which the listed one may be forwarded (spec/raft.md §7).
 */
function defaultBind(
  members: readonly Member[],
  memberId: number,
  mayLeaveLoopback: boolean,
): Pick<MemberSettings, "hostname" | "port" | "fallback"> {
  const listed = members.map(({ id, address }) => ({
    id,
    host: hostOf(address),
    port: Number(address.split(":").at(-1)),
  }));
  const { host, port } = listed.find(({ id }) => id === memberId)!;
  const isOnLoopback = listed.every(({ host }) => isLoopback(host));
  if (port === DEFAULT_PORT) {
    const sharesPort = isOnLoopback && listed.filter((each) => each.port === port).length > 1;
    return { hostname: sharesPort || !mayLeaveLoopback ? host : "0.0.0.0", port };
  }
  const everyInterface = host.includes(":") ? "::" : "0.0.0.0";
  const fallback = { hostname: isOnLoopback ? "127.0.0.1" : "0.0.0.0", port: DEFAULT_PORT };
  return { hostname: isOnLoopback ? host : everyInterface, port, fallback };
}

/** Parses `1=host:port,2=host:port` into members sorted by id. */
export function readMembers(text: string): Member[] {
  const members = text.split(",").map((part) => {
    const [id, address = ""] = part.trim().split("=");
    if (!isMemberId(Number(id)) || !isAddress(address)) {
      throw invalid("FELIX_RAFT_PEERS", `is id=host:port,...; not ${part}`);
    }
    return { id: Number(id), address };
  });
  if (new Set(members.map(({ id }) => id)).size !== members.length) {
    throw invalid("FELIX_RAFT_PEERS", "names a member twice");
  }
  return members.sort((a, b) => a.id - b.id);
}

/** The token that members share; `null` for a throwaway group. */
export function readToken(
  read: ReadVariable,
  readFile: (path: string) => string,
): string | null {
  const file = read("FELIX_RAFT_PEER_TOKEN_FILE");
  const given = read("FELIX_RAFT_PEER_TOKEN") ?? (file === undefined ? "" : readFile(file));
  const token = given.trim();
  if (flag(read, "FELIX_RAFT_INSECURE_PEERS")) return token === "" ? null : token;
  if (token.length >= MIN_TOKEN_CHARACTERS) return token;
  throw invalid("FELIX_RAFT_PEER_TOKEN", `needs ${MIN_TOKEN_CHARACTERS} characters or more`);
}

/** Reads the peer TLS files; either all three or none must be set. */
export function readTls(read: ReadVariable, readFile: (path: string) => string): PeerTls | null {
  if (TLS_VARIABLES.every((name) => read(name) === undefined)) return null;
  const [cert, key, ca] = TLS_VARIABLES.map((name) => readFile(needed(read, name)));
  return { cert: cert!, key: key!, ca: ca! };
}

function readTiming(read: ReadVariable): Timing {
  const timing = {
    heartbeatMs: whole(read, "FELIX_RAFT_HEARTBEAT_MS", DEFAULT_TIMING.heartbeatMs, 1),
    electionMinMs: whole(
      read,
      "FELIX_RAFT_ELECTION_TIMEOUT_MIN_MS",
      DEFAULT_TIMING.electionMinMs,
      1,
    ),
    electionMaxMs: whole(
      read,
      "FELIX_RAFT_ELECTION_TIMEOUT_MAX_MS",
      DEFAULT_TIMING.electionMaxMs,
      1,
    ),
  };
  if (timing.electionMinMs <= timing.heartbeatMs) {
    throw invalid("FELIX_RAFT_ELECTION_TIMEOUT_MIN_MS", "has to be more than the heartbeat");
  }
  if (timing.electionMaxMs <= timing.electionMinMs) {
    throw invalid("FELIX_RAFT_ELECTION_TIMEOUT_MAX_MS", "has to be more than the minimum");
  }
  return timing;
}

function readAddress(name: string, read: ReadVariable) {
  const text = read(name);
  if (text === undefined) return null;
  const match = /^\[?([^\]\s]*)\]?:(\d+)$/.exec(text);
  if (match === null) throw invalid(name, "is host:port");
  return { hostname: match[1]!, port: Number(match[2]) };
}

function whole(read: ReadVariable, name: string, otherwise: number, least: number): number {
  const text = read(name);
  const value = text === undefined ? otherwise : Number(text);
  if (Number.isSafeInteger(value) && value >= least) return value;
  throw invalid(name, `is a whole number, ${least} or more`);
}

/** Reads a boolean variable that defaults to false. */
function flag(read: ReadVariable, name: string): boolean {
  const text = read(name) ?? "no";
  if (/^(1|true|yes)$/i.test(text)) return true;
  if (/^(0|false|no)$/i.test(text)) return false;
  throw invalid(name, "is true or false");
}

function needed(read: ReadVariable, name: string): string {
  const text = read(name)?.trim() ?? "";
  if (text !== "") return text;
  throw invalid(name, "is needed");
}

function invalid(name: string, reason: string): RaftError {
  return new RaftError("invalid_config", `${name} ${reason}`);
}
