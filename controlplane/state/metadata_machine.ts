// The metadata as a deterministic Raft state machine (spec/raft.md §9). Every command gets a
// result, even a malformed one; a refused command changes nothing.

import type { CommandContext, StateMachine } from "@felix/raft";
import { applyAuth } from "./commands/auth_commands.ts";
import { applyBootstrap } from "./commands/bootstrap_command.ts";
import { applyCatalog } from "./commands/catalog_commands.ts";
import type { Command, Moment } from "./command.ts";
import { mayUseLevel8 } from "./command_level.ts";
import { CommandRefused } from "./command_refused.ts";
import type { RefusalCode } from "./command_refused.ts";
import { applyCredential } from "./commands/credential_commands.ts";
import { applyKafka } from "./commands/kafka_commands.ts";
import { Metadata } from "./metadata.ts";
import { applyNode } from "./commands/node_commands.ts";
import { applyRefresh } from "./commands/refresh_commands.ts";
import { applyRestore } from "./commands/restore_commands.ts";
import { applySeed } from "./commands/seed_command.ts";
import { applySetting } from "./commands/setting_commands.ts";
import { applyShard } from "./commands/shard_commands.ts";
import { restoreMetadata, saveMetadata } from "./snapshot.ts";

export type CommandAnswer =
  | { readonly ok: unknown }
  | { readonly err: { readonly code: RefusalCode; readonly message: string } };

/** The handler of each command. */
const APPLIERS = {
  create_tenant: applyCatalog,
  delete_tenant: applyCatalog,
  create_namespace: applyCatalog,
  delete_namespace: applyCatalog,
  create_resources: applyCatalog,
  patch_stream: applyCatalog,
  patch_cache: applyCatalog,
  delete_stream: applyCatalog,
  delete_cache: applyCatalog,
  register_node: applyNode,
  patch_node: applyNode,
  set_node_lifecycle: applyNode,
  delete_node: applyNode,
  expire_nodes: applyNode,
  checkpoint_heartbeats: applyNode,
  finalize_fleet_feature: applyNode,
  take_placement_lease: applyShard,
  set_moves_paused: applyShard,
  put_shard_assignments: applyShard,
  delete_shard_assignment: applyShard,
  record_replica_reports: applyShard,
  bootstrap_tenant_auth: applyBootstrap,
  stage_signing_key: applyAuth,
  activate_signing_key: applyAuth,
  retire_signing_key: applyAuth,
  upsert_idp_issuer: applyAuth,
  delete_idp_issuer: applyAuth,
  add_rbac_policy: applyAuth,
  remove_rbac_policy: applyAuth,
  add_rbac_grouping: applyAuth,
  remove_rbac_grouping: applyAuth,
  insert_refresh_token: applyRefresh,
  rotate_refresh_token: applyRefresh,
  revoke_refresh_family: applyRefresh,
  revoke_refresh_tokens_for_principal: applyRefresh,
  purge_expired_refresh_tokens: applyRefresh,
  create_credential: applyCredential,
  rotate_credential: applyCredential,
  delete_credential: applyCredential,
  set_cluster_setting: applySetting,
  set_region_bridge: applySetting,
  seed_cluster: applySeed,
  restore_entries: applyRestore,
  begin_restore: applyRestore,
  finish_restore: applyRestore,
  provision_kafka: applyKafka,
} as const satisfies Record<Command["op"], unknown>;

export function encodeCommand(command: Command): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(command));
}

/** Decodes a result of `MetadataMachine.apply`. */
export function decodeAnswer(bytes: Uint8Array): CommandAnswer {
  return JSON.parse(new TextDecoder().decode(bytes)) as CommandAnswer;
}

export class MetadataMachine implements StateMachine {
  /**
   * The highest compatibility level that this build supports. 2: streams and caches have
   * incarnations. 3: a tenant can be reinitialized until an administrator has had a token. 4:
   * policies may name keys of a cache. 5: credentials and cluster-wide settings. 6: restores; the
   * last administrator cannot be deleted; name-prefix, read-only and append-only permissions;
   * revocations. 7: Kafka broker ids, hidden caches and cleanup policies. 8: credentials with
   * create-only permissions.
   */
  readonly level = 8;
  /** The applied state. Restoring a snapshot replaces the object. */
  state: Metadata = new Metadata();
  readonly #listeners = new Set<() => void>();

  /** Holds an upgraded group at the level of release 0.11.0 while it may still go back. */
  get maxGroupLevel(): number {
    return mayUseLevel8(this.state) ? 8 : 7;
  }

  apply(command: Uint8Array, context: CommandContext): Uint8Array {
    const answer = new TextEncoder().encode(JSON.stringify(this.#answer(command, context)));
    this.#notify();
    return answer;
  }

  /** Calls `listener` after every command and restore; returns an unsubscribe function. */
  watch(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Serializes the state in chunks. */
  save(): Iterable<Uint8Array> {
    return saveMetadata(this.state);
  }

  /** Replaces the state with one that `save` wrote. */
  restore(bytes: Uint8Array): void {
    const state = new Metadata();
    restoreMetadata(state, bytes);
    this.state = state;
    this.#notify();
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }

  #answer(bytes: Uint8Array, { nowMs, level }: CommandContext): CommandAnswer {
    const command = decodeCommand(bytes);
    if (command === null) return { err: { code: "invalid", message: "unknown command" } };
    const apply = APPLIERS[command.op] as (
      state: Metadata,
      command: Command,
      moment: Moment,
    ) => unknown;
    try {
      return { ok: apply(this.state, command, { nowMs, level }) ?? null };
    } catch (error) {
      // Throwing would stop every member, so a malformed command gets an error result too.
      if (!(error instanceof CommandRefused)) {
        return { err: { code: "invalid", message: `${error}` } };
      }
      return { err: { code: error.code, message: error.message } };
    }
  }
}

function decodeCommand(bytes: Uint8Array): Command | null {
  try {
    const command = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
    return Object.hasOwn(APPLIERS, command?.op ?? "") ? command as Command : null;
  } catch {
    return null;
  }
}
