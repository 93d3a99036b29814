// `felix raft`: inspects and changes a group through any member (spec/raft.md §5.9, §13). Output
// goes through the host, with control characters in members' responses escaped. Exit codes: 0 on
// success, 1 if the group refused or did not respond, 2 on a usage error.

import type { Disk } from "@felix/storage";
import { visible } from "@felix/storage/inspect";
import {
  checkEncrypted,
  readMembers,
  readMemberSettings,
  readTls,
  readToken,
} from "../config/member_config.ts";
import type { ReadVariable } from "../config/member_config.ts";
import { importSnapshot } from "../member/import_snapshot.ts";
import type { MemberStatus } from "../member/status.ts";
import { askMember } from "../peers/ask_member.ts";
import type { GroupAccess } from "../peers/ask_member.ts";
import { RaftError } from "../raft_error.ts";

/** The command's access to the disk, the environment and the terminal. */
export interface RaftCommandHost {
  readonly disk: Disk;
  readonly variable: ReadVariable;
  readonly readFile: (path: string) => Uint8Array;
  /** Writes a file that only its owner may read. */
  readonly writeFile: (path: string, bytes: Uint8Array) => void;
  readonly newJournalId: () => string;
  out(text: string): void;
  err(text: string): void;
}

const RAFT_USAGE = `usage: felix raft COMMAND
  status                     show each member's role, term and log position
  members                    list the members
  add ID=HOST:PORT           add a member as a learner (non-voting)
  promote ID                 make a learner a voter; waits up to 10 s for it to catch up
  demote ID                  make a voter a learner
  remove ID [--force]        remove a member
  transfer [ID]              transfer leadership to another member
  export FILE                write a snapshot of the current state, secrets included
  import FILE                restore it as a new group; run on each member, in an empty directory
The group is found through FELIX_RAFT_PEERS, FELIX_RAFT_CLUSTER_ID and FELIX_RAFT_PEER_TOKEN;
import needs FELIX_RAFT_NODE_ID and FELIX_RAFT_DATA_DIR as well.
`;

/** How often a promotion is requested. Each time, the leader waits up to 2 s for the learner. */
const PROMOTION_ATTEMPTS = 5;

/** A group's credentials and member addresses. */
interface Group extends GroupAccess {
  readonly addresses: readonly string[];
}

/** Runs `raft COMMAND ...` and resolves to the exit code. */
export async function runRaftCommand(
  host: RaftCommandHost,
  args: readonly string[],
): Promise<number> {
  const [verb = "help", argument, option] = args;
  const id = Number(argument);
  try {
    switch (verb) {
      case "help":
      case "--help":
        host.out(RAFT_USAGE);
        return 0;
      case "status":
        return await status(host, groupOf(host));
      case "members":
        return await members(host, groupOf(host));
      case "export":
        if (argument !== undefined) return await exportTo(host, groupOf(host), argument);
        break;
      case "import":
        if (argument !== undefined) return await importFrom(host, argument);
        break;
      case "transfer":
        return await change(host, "transfer", argument === undefined ? {} : { to: id });
      case "add": {
        const [member] = readMembers(argument ?? "");
        return await change(host, "membership", { kind: "add_learner", member });
      }
      case "promote":
      case "demote":
      case "remove":
        if (!Number.isInteger(id)) break;
        return await change(host, "membership", { kind: verb, id, force: option === "--force" });
    }
  } catch (error) {
    if (!(error instanceof RaftError)) throw error;
    host.err(`felix: ${visible(error.message)}\n`);
    return error.code === "invalid_config" ? 2 : 1;
  }
  host.err(RAFT_USAGE);
  return 2;
}

function groupOf({ variable, readFile }: RaftCommandHost): Group {
  const clusterId = variable("FELIX_RAFT_CLUSTER_ID");
  const peers = variable("FELIX_RAFT_PEERS");
  if (clusterId === undefined || peers === undefined) {
    const reason = "set FELIX_RAFT_CLUSTER_ID and FELIX_RAFT_PEERS to identify the group";
    throw new RaftError("invalid_config", reason);
  }
  const text = (path: string) => new TextDecoder().decode(readFile(path));
  const members = readMembers(peers);
  checkEncrypted(variable, members);
  const addresses = members.map(({ address }) => address);
  return { clusterId, addresses, token: readToken(variable, text), tls: readTls(variable, text) };
}

async function statusAt(group: Group, address: string) {
  const answer = await askMember(group, address, "status");
  if (answer === null) return "no answer";
  const body = JSON.parse(new TextDecoder().decode(answer.body));
  if (answer.status !== 200) return `refused: ${body.error}`;
  return body as MemberStatus & { notReady: string | null };
}

async function status(host: RaftCommandHost, group: Group): Promise<number> {
  const all = await Promise.all(group.addresses.map((address) => statusAt(group, address)));
  const rows = all.map((member, at) =>
    (typeof member === "string" ? [group.addresses[at]!, member] : [
      `${group.addresses[at]}`,
      `member ${member.id}`,
      member.role,
      `term ${member.term}`,
      `applied ${member.applied} of ${member.lastIndex}`,
      member.notReady === null ? "ready" : `not ready: ${member.notReady}`,
    ]).map(visible)
  );
  const widths = rows.reduce<number[]>(
    (known, row) =>
      row.map((cell, at) => Math.max(cell.length, known[at] ?? 0)).concat(
        known.slice(row.length),
      ),
    [],
  );
  for (const row of rows) {
    host.out(`${row.map((cell, at) => cell.padEnd(widths[at]!)).join("  ").trimEnd()}\n`);
  }
  return all.every((member) => typeof member !== "string" && member.notReady === null) ? 0 : 1;
}

async function members(host: RaftCommandHost, group: Group): Promise<number> {
  for (const address of group.addresses) {
    const member = await statusAt(group, address);
    if (typeof member === "string" || member.leader === 0) continue;
    for (const { id, address } of member.voters) {
      host.out(`${visible(`${id}  ${address}`)}  votes\n`);
    }
    for (const { id, address } of member.learners) {
      host.out(`${visible(`${id}  ${address}`)}  follows\n`);
    }
    return 0;
  }
  host.err("felix: no member knows a leader\n");
  return 1;
}

/** Sends the request to each member in turn until it reaches the leader. */
async function change(
  host: RaftCommandHost,
  route: string,
  wanted: unknown,
  attempt = 1,
): Promise<number> {
  const group = groupOf(host);
  const body = new TextEncoder().encode(JSON.stringify(wanted));
  for (const address of group.addresses) {
    const answer = await askMember(group, address, route, body);
    if (answer === null) continue;
    const { result, error } = JSON.parse(new TextDecoder().decode(answer.body));
    if (error === "not_leader") continue;
    if (error === "not_caught_up" && attempt < PROMOTION_ATTEMPTS) {
      return await change(host, route, wanted, attempt + 1);
    }
    if (answer.status !== 200) {
      host.err(`felix: refused: ${visible(String(error))}\n`);
      return 1;
    }
    const text = visible(String(result));
    host.out(route === "transfer" ? `member ${text} takes over\n` : `entry ${text}\n`);
    return 0;
  }
  host.err("felix: the group has no leader\n");
  return 1;
}

async function exportTo(host: RaftCommandHost, group: Group, path: string): Promise<number> {
  const all = await Promise.all(group.addresses.map((address) => statusAt(group, address)));
  const leads = (at: number) => typeof all[at] === "object" && all[at].role === "leader";
  // Serializing a large state blocks a member, so try the leader last.
  const addresses = [false, true].flatMap((last) =>
    group.addresses.filter((_, at) => leads(at) === last)
  );
  for (const address of addresses) {
    const answer = await askMember(group, address, "export", undefined, 60_000);
    if (answer?.status !== 200) continue;
    host.writeFile(path, answer.body);
    host.out(
      `${answer.body.length} bytes in ${visible(path)}; they hold every secret of the group\n`,
    );
    return 0;
  }
  host.err("felix: no member could export the state\n");
  return 1;
}

async function importFrom(host: RaftCommandHost, path: string): Promise<number> {
  const { disk, variable, readFile, newJournalId } = host;
  const settings = readMemberSettings(variable, (name) => new TextDecoder().decode(readFile(name)));
  const { index } = await importSnapshot(settings, readFile(path), disk, newJournalId);
  host.out(`member ${settings.memberId} begins at entry ${index}; import on the others as well\n`);
  return 0;
}
