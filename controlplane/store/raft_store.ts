// A metadata store backed by one member of a Raft group, which may be a group of one.

import { RaftError, RaftMember } from "@felix/raft";
import type { MemberSettings, MemberStatus } from "@felix/raft";
import type { CertifiedListener } from "@felix/service";
import type { Disk } from "@felix/storage";
import { createSigningKey } from "../auth/signing_keys.ts";
import type { Command, Seed } from "../state/command.ts";
import { levelOf } from "../state/command_level.ts";
import { CommandRefused } from "../state/command_refused.ts";
import type { Metadata } from "../state/metadata.ts";
import { encodeCommand, MetadataMachine } from "../state/metadata_machine.ts";
import { removedMembers } from "../state/removed_members.ts";
import { isBlank } from "../state/commands/seed_command.ts";
import { answerOf } from "./answer.ts";
import { StoreUnavailable } from "./metadata_store.ts";
import type { MetadataStore } from "./metadata_store.ts";

type PeerTls = NonNullable<MemberSettings["tls"]>;

/** Interval between attempts to write a new cluster's initial metadata. */
const SEED_MS = 100;
/** Maximum wait for a member's removal to commit. */
const REMOVAL_MS = 1500;
/** How long a write waits for a new group to raise its compatibility level. */
const FIRST_LEVEL_MS = 2000;
const COMMIT_POLL_MS = 10;

export interface RaftStoreOptions {
  readonly settings: MemberSettings;
  readonly disk: Disk;
  /** Rereads the peer TLS files; `null` disables reloading. */
  readonly readTls: (() => PeerTls) | null;
  /** Initial contents of blank metadata; the store is not ready until they are written. */
  readonly seed?: Seed | null;
  readonly tell: (event: string, details: Readonly<Record<string, unknown>>) => void;
  /** Called on a fatal error; the process must exit. */
  readonly failed: (error: unknown) => void;
}

/** A Raft-backed store, which survives the loss of a minority of its members. */
export class RaftStore implements MetadataStore {
  answerAsLeader: MetadataStore["answerAsLeader"] = null;
  wallMs: MetadataStore["wallMs"] = () => Date.now();
  readonly #machine = new MetadataMachine();
  #member!: RaftMember;
  /** The timer that retries seeding; set while the metadata is empty and awaits its seed. */
  #seedTimer: ReturnType<typeof setTimeout> | null = null;
  readonly certified?: CertifiedListener;
  readonly clusterId: string;

  private constructor({ settings: { tls, clusterId }, readTls }: RaftStoreOptions) {
    this.clusterId = clusterId;
    if (tls === null || readTls === null) return;
    const show = (next: PeerTls) => void this.#member.renewCertificates(next);
    const members: CertifiedListener<PeerTls> = {
      name: "members",
      shown: { ...tls },
      read: readTls,
      show,
    };
    this.certified = members;
  }

  /** Starts the member. Errors are those of `RaftMember.start`. */
  static async start(options: RaftStoreOptions): Promise<RaftStore> {
    const store = new RaftStore(options);
    store.#member = await RaftMember.start({
      ...options,
      machine: store.#machine,
      wallMs: () => store.wallMs(),
      isRemoved: (id) => removedMembers(store.state).includes(id),
      answer: async (question) => {
        if (store.answerAsLeader === null) throw new RaftError("no_quorum", "not started yet");
        return await store.answerAsLeader(question);
      },
    });
    if (options.seed) store.#seed(options.seed, options.failed);
    return store;
  }

  /**
   * Retries until the initial metadata (seed) is written, by whichever member leads. Seeding needs
   * compatibility level 5, which the group may reach only later.
   */
  #seed(seed: Seed, failed: RaftStoreOptions["failed"]): void {
    this.#seedTimer = !isBlank(this.state) ? null : setTimeout(async () => {
      try {
        if (this.leads) {
          await this.write({ op: "seed_cluster", ...seed, signing_key: createSigningKey() });
        }
      } catch (error) {
        if (!(error instanceof StoreUnavailable || error instanceof CommandRefused)) failed(error);
      }
      if (this.#seedTimer !== null) this.#seed(seed, failed);
    }, SEED_MS);
  }

  get state(): Metadata {
    return this.#machine.state;
  }

  get leads(): boolean {
    return this.#member.status.role === "leader";
  }

  /** Identifies this member's current period as leader: the Raft term, which it leads only once. */
  get reign(): number {
    return this.#member.status.term;
  }

  async askLeader(question: Uint8Array): Promise<Uint8Array> {
    return await unlessUnavailable(this.#member.askLeader(question));
  }

  get notReady(): string | null {
    const isUnseeded = this.#seedTimer !== null && isBlank(this.state);
    return this.#member.notReady ?? (isUnseeded ? "the cluster is being initialized" : null);
  }

  get isBehind(): boolean {
    return this.#member.isBehind;
  }

  get consensus(): MemberStatus {
    return this.#member.status;
  }

  get metrics(): string {
    return this.#member.metrics;
  }

  async write(command: Command): Promise<unknown> {
    // Send the command at the group's compatibility level, or at the level that it needs if that is
    // higher: a lagging member may not know the group's current level yet.
    const level = Math.max(this.#member.loop?.replica.level ?? 1, levelOf(command));
    if (level > 1 && this.#isAtFirstLevel) await this.#awaitLevel();
    const result = await unlessUnavailable(this.#member.write(encodeCommand(command), level));
    // For a duplicate command, the group may no longer have the original result.
    if (result.kind !== "answer") throw new StoreUnavailable("the outcome is no longer known");
    return answerOf(result.answer);
  }

  get #isAtFirstLevel(): boolean {
    return this.#member.loop?.replica.level === 1 && this.notReady === null;
  }

  /** A new group is ready just before its leader has heard every member and raised its level. */
  async #awaitLevel(): Promise<void> {
    const deadline = performance.now() + FIRST_LEVEL_MS;
    while (this.#isAtFirstLevel && performance.now() < deadline) {
      await new Promise((resolve) => setTimeout(resolve, COMMIT_POLL_MS));
    }
  }

  async removeMember(id: number): Promise<void> {
    const outcome = this.#member.changeMembership({ kind: "remove", id });
    if (typeof outcome === "string" && outcome !== "unknown_member") {
      throw new StoreUnavailable(`member ${id} cannot be removed now: ${outcome}`);
    }
    // Wait for the removal to commit. A leader that removes itself sees that before it steps down.
    const index = typeof outcome === "number" ? outcome : this.#member.status.lastIndex;
    for (const deadline = performance.now() + REMOVAL_MS; this.#member.status.commit < index;) {
      if (!this.leads || performance.now() > deadline) {
        throw new StoreUnavailable(`the removal of member ${id} is not committed yet`);
      }
      await new Promise((resolve) => setTimeout(resolve, COMMIT_POLL_MS));
    }
  }

  async barrier(): Promise<void> {
    await unlessUnavailable(this.#member.barrier());
  }

  watch(listener: () => void): () => void {
    return this.#machine.watch(listener);
  }

  close(): Promise<void> {
    if (this.#seedTimer !== null) clearTimeout(this.#seedTimer);
    this.#seedTimer = null;
    return this.#member.close();
  }
}

async function unlessUnavailable<Result>(work: Promise<Result>): Promise<Result> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof RaftError)) throw error;
    throw new StoreUnavailable(error.message, { cause: error });
  }
}
