// What operators ask about the control plane's own members (spec/controlplane.md §7.7). The leader
// answers, since only it knows which members respond. Rule: a member is removed only if a majority
// of the remaining voters is responding.

import type { MemberStatus } from "@felix/raft";
import { administratorPermissions } from "../state/administrators.ts";
import { CommandRefused } from "../state/command_refused.ts";
import { removalOf } from "../state/removed_members.ts";
import { StoreUnavailable } from "../store/metadata_store.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import type { LeaderDesk } from "./leader_desk.ts";

/** A follower that has been silent for longer does not count towards a quorum. */
const SILENT_MS = 2000;

/** A member to remove. */
export interface RemovalRequest {
  readonly id: number;
  /** Only check that it can be removed. */
  readonly isDryRun: boolean;
}

/** A new administrator; only the hash of its secret is sent. */
export interface AdministratorRequest {
  readonly tenant_id: string;
  readonly name: string;
  readonly secret_hash: string;
}

/** The question that a holder of the peer token asks the leader with an `AdministratorRequest`. */
export const CREATE_ADMINISTRATOR = "create_administrator";

/** Has the leader remove a member. Throws `CommandRefused` or `StoreUnavailable`. */
export type RemoveMember = (request: RemovalRequest) => Promise<null>;

/** Lets the leader remove members; returns the function that asks it to. */
export function answerRemovals(desk: LeaderDesk, store: MetadataStore): RemoveMember {
  return desk.add("remove_member", async ({ id, isDryRun }: RemovalRequest) => {
    await store.barrier();
    const status = store.consensus;
    if (!store.leads) throw new StoreUnavailable("the leader has changed");
    if (status !== null) checkQuorum(status, id);
    if (isDryRun) return null;
    // First, so that the member cannot ask to be added again in between.
    await store.write(removalOf(id));
    await store.removeMember?.(id);
    return null;
  });
}

/** Lets the leader create administrators for whoever reaches it on the peer port. */
export function answerAdministrators(
  desk: LeaderDesk,
  store: MetadataStore,
  onCreated: (request: AdministratorRequest) => void,
): void {
  desk.add(CREATE_ADMINISTRATOR, async (request: AdministratorRequest) => {
    const { tenant_id, name, secret_hash } = request;
    await store.write({
      ...{ op: "create_credential", tenant_id, name, secret_hash, created_by: "peer_token" },
      permissions: administratorPermissions(tenant_id),
      scopes: ["cluster:*", `tenant:${tenant_id}`],
    });
    onCreated(request);
    return null;
  });
}

/** Refuses a removal after which too few voters respond. @throws {CommandRefused} `conflict` */
export function checkQuorum(
  { id: self, voters, followers }: Pick<MemberStatus, "id" | "voters" | "followers">,
  removed: number,
): void {
  const rest = voters.filter(({ id }) => id !== removed);
  if (rest.length === 0) {
    throw new CommandRefused("conflict", `member ${removed} is the only voter: add another first`);
  }
  const silent = rest.filter(({ id }) =>
    id !== self && (followers.find((each) => each.id === id)?.silentMs ?? Infinity) > SILENT_MS
  );
  if (2 * silent.length < rest.length) return;
  const names = silent.map(({ id, address }) => `member ${id} (${address})`).join(", ");
  throw new CommandRefused(
    "conflict",
    `without member ${removed} the control plane would lose its quorum: first start or remove ` +
      `${names}, which does not respond`,
  );
}
