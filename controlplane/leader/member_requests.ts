// Operator requests about the control plane's members (spec/controlplane.md §7.7). The leader
// handles them, since only it knows which members respond. A member is removed only if a majority
// of the remaining voters has responded since the request arrived.

import type { MemberStatus } from "@felix/raft";
import { administratorPermissions } from "../state/administrators.ts";
import { CommandRefused } from "../state/command_refused.ts";
import { removalOf } from "../state/removed_members.ts";
import { StoreUnavailable } from "../store/metadata_store.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import type { LeaderRequests } from "./leader_requests.ts";

/** How long followers have to respond; shorter than the forwarding member's timeout. */
const RESPONSE_MS = 1000;
const POLL_MS = 20;

export interface RemovalRequest {
  readonly id: number;
  /** Only check whether the member can be removed. */
  readonly isDryRun: boolean;
}

/** A new administrator; only the hash of its secret is sent. */
export interface AdministratorRequest {
  readonly tenant_id: string;
  readonly name: string;
  readonly secret_hash: string;
}

/** Name of the leader request that takes an `AdministratorRequest`; needs the peer token. */
export const CREATE_ADMINISTRATOR = "create_administrator";

/** Asks the leader to remove a member. Throws `CommandRefused` or `StoreUnavailable`. */
export type RemoveMember = (request: RemovalRequest) => Promise<null>;

/** Registers the leader's handler for member removals; returns the function that calls it. */
export function answerRemovals(desk: LeaderRequests, store: MetadataStore): RemoveMember {
  return desk.add("remove_member", async ({ id, isDryRun }: RemovalRequest) => {
    await confirmQuorum(store, id);
    if (isDryRun) return null;
    // Ban the member's id before removing it from Raft, so that it cannot rejoin in between.
    await store.write(removalOf(id));
    await store.removeMember?.(id);
    return null;
  });
}

/** Registers the leader's handler that creates an administrator for a holder of the peer token. */
export function answerAdministrators(
  desk: LeaderRequests,
  store: MetadataStore,
  onCreated: (request: AdministratorRequest) => void,
): void {
  desk.add(CREATE_ADMINISTRATOR, async (request: AdministratorRequest) => {
    const { tenant_id, name, secret_hash } = request;
    await store.write({
      op: "create_credential",
      tenant_id,
      name,
      secret_hash,
      created_by: "peer_token",
      permissions: administratorPermissions(tenant_id),
      scopes: ["cluster:*", `tenant:${tenant_id}`],
    });
    onCreated(request);
    return null;
  });
}

/**
 * Waits for a majority of the remaining voters to respond. Responses from before this call do not
 * count, because those members may have died since.
 */
async function confirmQuorum(store: MetadataStore, removed: number): Promise<void> {
  const startMs = performance.now();
  await store.barrier();
  for (;; await new Promise((resolve) => setTimeout(resolve, POLL_MS))) {
    const waitedMs = performance.now() - startMs;
    const status = store.consensus;
    if (!store.leads) throw new StoreUnavailable("the leader has changed");
    try {
      return status === null ? undefined : checkQuorum(status, removed, waitedMs);
    } catch (error) {
      if (waitedMs >= RESPONSE_MS) throw error;
    }
  }
}

/**
 * Refuses a removal unless a majority of the other voters responded in the last `withinMs`.
 * @throws {CommandRefused} `conflict`
 */
export function checkQuorum(
  { id: self, voters, followers }: Pick<MemberStatus, "id" | "voters" | "followers">,
  removed: number,
  withinMs: number = RESPONSE_MS,
): void {
  const rest = voters.filter(({ id }) => id !== removed);
  if (rest.length === 0) {
    throw new CommandRefused("conflict", `member ${removed} is the only voter: add another first`);
  }
  const silent = rest.filter(({ id }) =>
    id !== self && (followers.find((each) => each.id === id)?.silentMs ?? Infinity) > withinMs
  );
  if (2 * silent.length < rest.length) return;
  const names = silent.map(({ id, address }) => `member ${id} (${address})`).join(", ");
  throw new CommandRefused(
    "conflict",
    `without member ${removed} the control plane would lose its quorum: first start or remove ` +
      `${names}, which does not respond`,
  );
}
