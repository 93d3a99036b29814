// The logs of a shard's consumer groups beside the shard's own (spec/replication.md §14): records
// that were set aside, and how far each group is. Rules: a follower has what was set aside before a
// cursor that has passed it; only a move waits for this, so after a fail-over what was not shipped
// in time is handed out again.

import { StorageError } from "@felix/storage";
import type { SegmentLog } from "@felix/storage";
import { CopiedLog } from "./copied_log.ts";
import type { CopyPace } from "./copy_pace.ts";
import type { AskReplica, Later } from "./environment.ts";
import { LeadLog } from "./lead_log.ts";
import type { FollowerName } from "./lead_log.ts";
import { refusal } from "./messages.ts";
import type { GroupLogName, Leadership, LogAnswer, LogRequest } from "./messages.ts";

/** Between two looks at a log that is written to: what comes in a crowd is taken together. */
const REST_MS = 20;

const GROUP_LOGS: readonly GroupLogName[] = ["group_dead_letters", "group_cursors"];

/** What the logs of groups need. */
export interface GroupLogsSetup {
  /** Whether an append is acknowledged only when it is on the device. */
  readonly isSynced: boolean;
  readonly later: Later;
  readonly pace: CopyPace;
  /** Whether there is one. */
  readonly has: (name: GroupLogName) => boolean;
  /** Opens one, or makes it. @throws {StorageError} */
  readonly open: (name: GroupLogName) => Promise<SegmentLog>;
  /** Closes it. @throws {StorageError} */
  readonly close: (name: GroupLogName) => Promise<void>;
  /** Removes one that is damaged. @throws {StorageError} */
  readonly discard: (name: GroupLogName) => Promise<void>;
  readonly askAs: (leader: Leadership, name: GroupLogName) => AskReplica;
  /** A follower of a shard that is draining may be level now. */
  readonly onChange?: () => void;
}

/** The logs of the groups of one shard. */
export class GroupLogs {
  readonly #setup: GroupLogsSetup;
  readonly #copies = new Map<GroupLogName, CopiedLog>();
  #shipping: Shipping | null = null;
  #isLed = false;

  /** Opens nothing yet. */
  constructor(setup: GroupLogsSetup) {
    this.#setup = setup;
  }

  /** Does what the shard's leader asks, or says why not. */
  async answer(sender: Leadership, name: GroupLogName, request: LogRequest): Promise<LogAnswer> {
    if (request.kind === "fence" || request.kind === "fetch") {
      return refusal("malformed", "the logs of groups are not taken over");
    }
    try {
      const copy = await this.#copyOf(name);
      if (this.#isLed) return refusal("fenced_epoch", "this broker has begun to lead");
      return await copy.answer(sender, request);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      // Nobody counts on it, and the leader sends it whole.
      if (error.code === "corruption") await this.#setup.discard(name).catch(unlessStorage);
      return refusal("unavailable", error.message);
    }
  }

  /** Ships them to `followers` until another call; `null`: this broker does not lead. */
  lead(leader: Leadership | null, followers: readonly string[], isDraining = false): void {
    this.#isLed = leader !== null;
    if (this.#isLed) this.#copies.forEach(({ log }) => log.isFollowing = false);
    this.#shipping?.end();
    this.#shipping = leader === null || followers.length === 0 ? null : new Shipping({
      ...this.#setup,
      leader,
      isDraining,
      followers: followers.map((node) => ({ node, isVoter: false })),
      copyOf: (name) => this.#copyOf(name),
    });
    this.appeared();
  }

  /** There may be logs that were not there before. */
  appeared(): void {
    for (const name of GROUP_LOGS) if (this.#setup.has(name)) this.#shipping?.begin(name);
  }

  /** Whether a follower holds all that they say. */
  isLevel(node: string): boolean {
    return this.#shipping?.isLevel(node) === true;
  }

  /** Ships nothing any more. */
  stop(): void {
    this.#shipping?.end();
    this.#shipping = null;
  }

  /** Closes them. @throws {StorageError} */
  async close(): Promise<void> {
    this.stop();
    this.#copies.clear();
    const { has, close } = this.#setup;
    for (const name of GROUP_LOGS) if (has(name)) await close(name);
  }

  async #copyOf(name: GroupLogName): Promise<CopiedLog> {
    const known = this.#copies.get(name);
    if (known !== undefined && known.log.failure === null) return known;
    if (known !== undefined) await this.#setup.close(name);
    const log = await this.#setup.open(name);
    const copy = new CopiedLog(log, true);
    this.#copies.set(name, copy);
    return copy;
  }
}

interface ShippingSetup extends GroupLogsSetup {
  readonly leader: Leadership;
  readonly isDraining: boolean;
  readonly followers: readonly FollowerName[];
  readonly copyOf: (name: GroupLogName) => Promise<CopiedLog>;
}

/** The logs of groups under one leadership. */
class Shipping {
  readonly #setup: ShippingSetup;
  readonly #leads = new Map<GroupLogName, LeadLog | null>();
  /** One cannot be read: the copies of others are the best there is. */
  #isDamaged = false;
  #isOver = false;

  constructor(setup: ShippingSetup) {
    this.#setup = setup;
  }

  /** Ships a log, unless it does so already. */
  begin(name: GroupLogName): void {
    if (this.#isOver || this.#leads.has(name)) return;
    this.#leads.set(name, null);
    this.#ship(name).catch((error) => {
      // The next leadership tries again; until then its groups do not work either.
      if (!(error instanceof StorageError)) throw error;
      this.#isDamaged ||= error.code === "corruption";
    });
  }

  isLevel(node: string): boolean {
    return this.#isDamaged || GROUP_LOGS.every((name) => this.#holds(name, node));
  }

  end(): void {
    this.#isOver = true;
    for (const lead of this.#leads.values()) lead?.end();
  }

  async #ship(name: GroupLogName): Promise<void> {
    const { leader, isSynced, later, pace, copyOf, askAs, followers } = this.#setup;
    const { isDraining, onChange } = this.#setup;
    const copy = await copyOf(name);
    const { log } = copy;
    await log.generations.accept(leader.generation, leader.node);
    const start = await beginSilently(log, leader.generation);
    const goOn = (): void => {
      if (name === "group_dead_letters") this.#leads.get("group_cursors")?.wake();
      if (isDraining) onChange?.();
    };
    const lead = new LeadLog({
      copy,
      start,
      followers,
      ask: askAs(leader, name),
      later,
      kept: () => isSynced ? log.durable : log.tail,
      sendable: () => isSynced ? log.durable : log.tail,
      mayShip: (node) => name !== "group_cursors" || this.#holds("group_dead_letters", node),
      onMark: null,
      isCompacted: true,
      pace,
      isUrgent: isDraining,
      onAnswer: goOn,
      onFenced: () => this.end(),
    });
    this.#leads.set(name, lead);
    goOn();
    while (!this.#isOver) {
      const change = log.nextChange();
      // Cursors may be acknowledged before they are on the device, and are shipped after.
      await (isSynced ? log.flush() : log.commit({ next: log.tail }));
      lead.wake();
      await change;
      await new Promise<void>((resolve) => later(REST_MS, resolve));
    }
    lead.end();
  }

  #holds(name: GroupLogName, node: string): boolean {
    const lead = this.#leads.get(name);
    return lead === undefined ? !this.#setup.has(name) : lead?.isLevel(node) === true;
  }
}

/** Throws what is no failure of a log. */
export function unlessStorage(error: unknown): void {
  if (!(error instanceof StorageError)) throw error;
}

/** Notes where a generation begins, without a record: nobody counts who holds it. */
async function beginSilently(
  { generations, base, tail }: SegmentLog,
  generation: number,
): Promise<number> {
  const { history } = generations;
  const begun = history.findLast((epoch) => epoch.generation === generation);
  if (begun !== undefined) return begun.start;
  // A log that nobody has signed was begun under this leadership.
  const start = history.length === 0 ? base : tail;
  await generations.label(start, [{ generation, start }]);
  return start;
}
