// Restores a backup (spec/backup.md §4). Rules: existing resources are never replaced; a stream or
// cache is served only once its replicas hold all of its data; rerunning the command resumes an
// interrupted restore; until nothing is missing, some resource is `restoring`, which stops backups.

import { Buffer } from "node:buffer";
import { MUTEX_SUFFIX } from "@felix/wire/internal";
import { FelixError } from "@felix/client";
import type { BackupFolder } from "./folder.ts";
import { kindOf, labelOf, nameOf, resourcesOf, shardId, storedShards } from "./manifest.ts";
import type { Entry, Manifest, Metadata, Resource, SavedLog } from "./manifest.ts";
import type { Progress } from "./progress.ts";
import type { Selected } from "./restore_fit.ts";
import { conflict, damageIn, entryLabel, originOf } from "./restore_plan.ts";
import type { Plan, Step } from "./restore_plan.ts";
import type { Missing } from "./restore_report.ts";
import { isTransient, shardOf, SHORT_TIMEOUT_MS } from "./site.ts";
import type { Site } from "./site.ts";

/** Maximum metadata entries per request; the control plane accepts bodies of up to 2 MiB. */
const ENTRIES_AT_ONCE = 200;

interface PlannedReplica {
  readonly node_id: string;
  readonly store_id: string;
  readonly addr: string;
}

/** The replicas of each shard, the leader first. */
type Placement = readonly (readonly PlannedReplica[])[];

/** One run of `felix backup restore`. */
export class Restore {
  readonly #site: Site;
  readonly #folder: BackupFolder;
  readonly #manifest: Manifest;
  readonly #progress: Progress;
  /** The entries that the control plane has refused. */
  readonly refused: Missing[] = [];
  /** The labels of the caches in which a lock was seen. */
  readonly #locking = new Set<string>();
  /** Whether a transfer has timed out. */
  #isHurried = false;

  constructor(site: Site, folder: BackupFolder, manifest: Manifest, progress: Progress) {
    this.#site = site;
    this.#folder = folder;
    this.#manifest = manifest;
    this.#progress = progress;
  }

  /** Asks a standalone broker whether the shards are empty. @throws {FelixError} one is in use */
  async check({ steps }: Plan): Promise<void> {
    if (this.#site.controlPlane !== null) return;
    for (const { target } of steps.filter(({ problem }) => problem === null)) {
      for (const shard of storedShards(target)) await this.#upload(target, shard, null);
    }
  }

  /** Carries out a plan, and sets the `problem` of each step that fails. */
  async run({ steps, entries }: Plan): Promise<void> {
    const isPending = ({ isDone, problem }: Step) => !isDone && problem === null;
    this.#progress.shards = steps.filter(isPending).flatMap((s) => storedShards(s.source)).length;
    if (this.#site.controlPlane === null) return await this.#intoBroker(steps.filter(isPending));
    const comesFirst = ({ type }: Entry) => ["tenant", "namespace", "setting"].includes(type);
    await this.#addEntries(entries.filter(comesFirst));
    const begun = await this.#reserve(steps);
    const stored = [...begun].filter(([step]) => isPending(step) && !isInMemory(step));
    let addingRest: Promise<void> | undefined;
    const addRest = () => addingRest ??= this.#addEntries(entries.filter((e) => !comesFirst(e)));
    for (const [step, each] of stored) {
      await this.#fill(each, step === stored.at(-1)![0] ? addRest : null).catch(async (error) => {
        const isReplaced = await this.#isReplaced(each.target);
        if (isReplaced) throw replaced(each.target);
        // Without the control plane, nothing else can be restored either.
        if (isReplaced === undefined) throw error;
        await this.#fail(step, error);
      });
    }
    await addRest();
    for (const [step, each] of stored.filter(([step]) => isPending(step))) {
      step.isReserved = false;
      await this.#awaitServed(each).catch((error) => this.#fail(step, error));
    }
  }

  /**
   * Takes all names before any data is sent, so that no application can create an empty stream or
   * cache under one of them. Returns the steps with their new incarnations.
   */
  async #reserve(steps: readonly Step[]): Promise<Map<Step, Selected>> {
    const begun = new Map<Step, Selected>();
    const reserved = steps.filter(({ isReserved }) => isReserved)
      .sort((one, other) => Number(isInMemory(one)) - Number(isInMemory(other)));
    for (const step of reserved) {
      try {
        begun.set(step, await this.#begin(step));
      } catch (error) {
        if (!isRefusal(error)) throw error;
        step.problem ??= error;
        step.isReserved = false;
      }
    }
    // A cluster that refuses everything does not get the credentials either.
    if (reserved.length > 0 && begun.size === 0 && !steps.some(({ isDone }) => isDone)) {
      throw reserved[0]!.problem;
    }
    return begun;
  }

  /** Records why a step failed. Throws `error` if no other step can succeed either. */
  async #fail(step: Step, error: Error): Promise<void> {
    if (isDenial(error)) throw error;
    this.#isHurried ||= isTransient(error) && error.detail?.reason !== "disk_full";
    // A broker may notice damage before the end of the file does, but cannot name the file.
    const damage = isRefusal(error) && error.code !== "backup_damaged"
      ? await damageIn(this.#folder, this.#manifest, step.source, error.code === "invalid_request")
      : null;
    step.problem = damage ?? error;
  }

  #logsOf(source: Resource, shard: number): readonly SavedLog[] {
    return this.#manifest.shards[shardId(source, shard)] ?? [];
  }

  async #intoBroker(steps: readonly Step[]): Promise<void> {
    for (const step of steps) {
      try {
        for (const shard of storedShards(step.source)) {
          await this.#upload(step.target, shard, this.#logsOf(step.source, shard));
          this.#progress.shardsDone++;
        }
      } catch (error) {
        await this.#fail(step, error as Error);
      }
    }
  }

  async #addEntries(all: readonly Entry[], atOnce = ENTRIES_AT_ONCE): Promise<void> {
    for (let at = 0; at < all.length; at += atOnce) {
      const entries = all.slice(at, at + atOnce);
      try {
        await this.#site.ask("POST", "/v1/restore/entries", { entries });
      } catch (error) {
        if (!isRefusal(error)) throw error;
        // One entry, such as an issuer that this cluster does not allow, fails its whole request.
        if (entries.length > 1) await this.#addEntries(entries, 1);
        else {
          const advice = "Remove the cause, then repeat this command";
          this.refused.push({ name: entryLabel(entries[0]!), reason: error.message, advice });
        }
      }
    }
  }

  async #begin(selected: Selected): Promise<Selected> {
    const { source, target: resource } = selected;
    const backup = originOf(this.#manifest, selected);
    const { incarnation } = await this.#site.ask<{ incarnation: number }>(
      "POST",
      "/v1/restore/begin",
      { backup, features: this.#manifest.metadata.features, resource },
    );
    return { source, target: { ...resource, incarnation } };
  }

  /**
   * Whether `target` has been deleted, or another restore has begun under its name; `undefined` if
   * no control plane responds.
   */
  async #isReplaced(target: Resource): Promise<boolean | undefined> {
    const asking = this.#site.controlPlane?.get<Metadata>("/v1/backup", { isVerbatim: true });
    const metadata = await asking?.catch(() => undefined);
    if (metadata === undefined) return undefined;
    const held = resourcesOf(metadata).find((each) => labelOf(each) === labelOf(target));
    return held?.incarnation !== target.incarnation;
  }

  /**
   * Uploads each shard to the brokers planned as its replicas, then has the control plane assign
   * the shard to those brokers. `beforeFinish` runs in between.
   */
  async #fill(
    { source, target }: Selected,
    beforeFinish: (() => Promise<void>) | null,
  ): Promise<void> {
    const { tenant_id, namespace, incarnation } = target;
    const key = { tenant_id, namespace, stream: nameOf(target), kind: kindOf(target) };
    const path = `/v1/restore/plan?${new URLSearchParams(key)}`;
    const plan = async () => (await this.#site.ask<{ shards: Placement }>("GET", path)).shards;
    const shards = await this.#distribute({ source, target }, plan);
    const generation = shards.flatMap((_, shard) => this.#logsOf(source, shard))
      .reduce((highest, { epochs }) => Math.max(highest, epochs.at(-1)?.generation ?? 0), 0);
    await beforeFinish?.();
    await this.#site.ask("POST", "/v1/restore/finish", { key, incarnation, generation, shards });
  }

  /**
   * Uploads each shard to its planned replicas, and returns them. If a broker fails and a new plan
   * leaves it out, the shards that were planned for that broker follow the new plan.
   */
  async #distribute(
    { source, target }: Selected,
    plan: () => Promise<Placement>,
  ): Promise<Placement> {
    let shards = await plan();
    const holders = shards.map((): PlannedReplica[] => []);
    const lacking = (shard: number) =>
      shards[shard]!.filter((each) => !includes(holders[shard]!, each));
    const dropped: PlannedReplica[] = [];
    const dropIfUnplanned = async (replica: PlannedReplica): Promise<boolean> => {
      // A broker is dropped only once, so one that keeps returning cannot prolong the run forever.
      const next = includes(dropped, replica) ? null : await plan().catch(() => null);
      if (!next?.every((replicas) => replicas.length > 0 && !includes(replicas, replica))) {
        return false;
      }
      dropped.push(replica);
      shards = shards.map((replicas, at) => includes(replicas, replica) ? next[at]! : replicas);
      return true;
    };
    const doneBefore = this.#progress.shardsDone;
    for (let shard = 0; shard < shards.length;) {
      const droppedBefore = dropped.length;
      await Promise.all(
        lacking(shard).map(async (replica) => {
          let isDropped = false;
          const givesUp = async () => isDropped = await dropIfUnplanned(replica);
          try {
            await this.#upload(target, shard, this.#logsOf(source, shard), replica.addr, givesUp);
            holders[shard]!.push(replica);
          } catch (error) {
            if (!isDropped) throw error;
          }
        }),
      );
      shard = dropped.length > droppedBefore ? 0 : shard + 1;
      this.#progress.shardsDone = doneBefore + shard;
    }
    return shards;
  }

  /**
   * Uploads a shard's logs. If `logs` is `null`, only checks that the broker would accept them.
   * `givesUp` is asked after each transient failure.
   */
  #upload(
    target: Resource,
    shard: number,
    logs: readonly SavedLog[] | null,
    address?: string,
    givesUp?: () => Promise<boolean>,
  ): Promise<void> {
    let furthestBytes = 0;
    const pieces = (logs ?? []).flatMap(({ pieces }) => pieces);
    const bytes = BigInt(pieces.reduce((sum, piece) => sum + piece.bytes, 0));
    return this.#site.transfer({
      request: { type: "deno.restore_open", shard: shardOf(target, shard), bytes },
      opened: "ok",
      address,
      timeoutMs: this.#isHurried ? SHORT_TIMEOUT_MS : undefined,
      // Do not retry on a full disk: each attempt would refill it and block other streams' writes.
      isWorthRetrying: async ({ code, detail }) =>
        detail?.reason !== "disk_full" &&
        !(code === "not_found" && await this.#isReplaced(target)) && !await givesUp?.(),
      run: async (stream, _, progressed) => {
        if (logs === null || logs.length === 0) return;
        let sentBytes = 0;
        for (const { log, base, next, epochs: saved, pieces } of logs) {
          const epochs = saved.map(({ generation, start }) => {
            return { generation: BigInt(generation), start: BigInt(start) };
          });
          const extent = { base: BigInt(base), next: BigInt(next) };
          stream.send({ type: "deno.restore_log", log: { log, ...extent, epochs } });
          for (const piece of pieces) {
            for await (const chunk of this.#folder.read(piece)) {
              if (kindOf(target) === "cache") this.#warnOfLocks(labelOf(target), chunk);
              await stream.sendRecords(chunk);
              sentBytes += chunk.length;
              // Only bytes that no earlier attempt reached count as progress, which restarts the
              // timeout.
              if (sentBytes > furthestBytes) progressed();
              furthestBytes = Math.max(furthestBytes, sentBytes);
              await this.#progress.add(chunk.length);
            }
          }
        }
        stream.send({ type: "deno.restore_commit" });
        await stream.message("ok");
      },
    });
  }

  #warnOfLocks(cache: string, { buffer, byteOffset, length }: Uint8Array): void {
    if (this.#locking.has(cache)) return;
    if (!Buffer.from(buffer, byteOffset, length).includes(MUTEX_SUFFIX)) return;
    this.#locking.add(cache);
    this.#progress.note(
      `${cache} has had locks, whose fences start lower again: reset those that your resources ` +
        "have stored, or they refuse every new holder",
    );
  }

  /** Waits until each shard has a leader, and checks that its logs are complete. */
  async #awaitServed({ source, target }: Selected): Promise<void> {
    for (const shard of storedShards(source)) {
      const served = await this.#site.transfer({
        request: { type: "deno.backup_open", shard: shardOf(target, shard), held: [] },
        opened: "deno.backup_opened",
        run: (_, { logs }) => Promise.resolve(logs),
      });
      const isComplete = this.#logsOf(source, shard).every(({ log, next }) =>
        served.some((each) => each.log === log && each.next >= next)
      );
      if (isComplete) continue;
      const message = `${labelOf(target)}/${shard} lacks records: delete it and restore it again`;
      throw new FelixError("restore_incomplete", { message, operation: "restore" });
    }
  }
}

function includes(
  replicas: readonly PlannedReplica[],
  { store_id, addr }: PlannedReplica,
): boolean {
  return replicas.some((each) => each.store_id === store_id && each.addr === addr);
}

function isInMemory({ source }: Selected): boolean {
  return storedShards(source).length === 0;
}

/** Whether the caller has lost its permission. */
function isDenial(error: unknown): boolean {
  return error instanceof FelixError && ["unauthenticated", "forbidden"].includes(error.code);
}

/** Whether `error` is a definite answer that concerns only its own request. */
function isRefusal(error: unknown): error is FelixError {
  return !isTransient(error) && !isDenial(error) && error instanceof FelixError;
}

function replaced(target: Resource): FelixError {
  return conflict(`${labelOf(target)} was deleted, or another restore has taken it over`);
}
