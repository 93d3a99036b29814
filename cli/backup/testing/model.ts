// A seeded model test of `felix backup`: random writes, trims, recreations, backups, prunes,
// restores, interruptions, damaged files and a full volume, also overlapping. Its main check is
// that every backup restores what was acknowledged before it, or names exactly what it cannot.

import { crc32 } from "node:zlib";
import { Random } from "../../../tests/simulation/random.ts";
import { Call } from "../../call.ts";
import { parseCommandLine } from "../../command_line.ts";
import type { CommandHost } from "../../host.ts";
import { FelixError } from "@felix/client";
import { backupCommands } from "../backup_commands.ts";
import { labelOf, outdatedShards, piecesIn, piecesOf, shardId } from "../manifest.ts";
import type { Manifest, Piece, Resource } from "../manifest.ts";
import { MemoryVolume } from "./memory_volume.ts";
import { ModelCluster, RECORD_BYTES, SCOPE } from "./model_cluster.ts";
import type { ModelLog, ModelStream } from "./model_cluster.ts";
import { microtasks, Process } from "./process.ts";

const NAMES = ["alpha", "beta", "gamma"];
const STEPS = 120;

/** A broken promise. `rule` names its kind. */
export class Violation extends Error {
  constructor(readonly rule: string, detail: string) {
    super(`${rule}: ${detail}`);
  }
}

/** What a stream had acknowledged when a backup began. */
interface Acknowledged {
  readonly stream: ModelStream;
  readonly logs: readonly { readonly base: number; readonly next: number }[];
}

/** A backup as it was written, whatever has happened to its files since. */
interface Written {
  readonly manifest: Manifest;
  readonly acknowledged: readonly Acknowledged[];
  /** The step at which its command began. */
  readonly startedAt: number;
}

interface Outcome {
  readonly out: string;
  readonly error: FelixError | null;
  /** Whether it ran without another command, a fault or a change to the cluster. */
  readonly wasAlone: boolean;
}

/** Runs one sequence, and passes each step to `trace`. @throws {Violation} */
export function runSequence(seed: number, trace: (line: string) => void = () => {}): Promise<void> {
  return new Sequence(seed, trace).run();
}

class Sequence {
  readonly #random: Random;
  readonly #trace: (line: string) => void;
  readonly #volume = new MemoryVolume();
  readonly #running = new Set<Process>();
  /** By the path of the manifest. */
  readonly #written = new Map<string, Written>();
  /** The step at which the model first damaged a file, by path. */
  readonly #damaged = new Map<string, number>();
  #cluster: ModelCluster;
  #keep: number;
  /** The backups since `#keep` last changed, or one was incomplete. */
  #series: Written[] = [];
  #counter = 0;
  #step = 0;
  #damagedAt = -1;
  /** Whether a pruning may have had a reason to retain more than `#keep` backups. */
  #mayRetainMore = false;
  #failure: unknown = null;

  constructor(seed: number, trace: (line: string) => void) {
    this.#random = new Random(Math.imul(seed, 0x2545_F491));
    this.#trace = trace;
    this.#keep = 1 + this.#random.below(4);
    this.#cluster = this.#newCluster();
    const credential = { type: "credential", ...SCOPE, name: "shop", secret_hash: "0" };
    this.#cluster.entries.set("credential shop", credential);
    for (const name of NAMES) this.#recreate(name);
  }

  async run(): Promise<void> {
    const random = this.#random;
    const all: [weight: number, action: () => unknown][] = [
      [12, () => this.#write()],
      [10, () => this.#create()],
      [4, () => this.#trim()],
      [1, () => this.#recreate(random.pick(NAMES))],
      [2, () => this.#prune()],
      [2, () => this.#verify()],
      [2, () => this.#restoreElsewhere(random.pick(this.#backups()))],
      [2, () => this.#restoreCopy()],
      [2, () => this.#interrupt()],
      [1, () => this.#damage()],
      [1, () => this.#resize()],
      [1, () => this.#toggleShard()],
      [1, () => this.#loseCluster()],
    ];
    // Each sequence leaves out some kinds of steps, which would otherwise mask each other's faults.
    const actions = all.filter((_, at) => at < 2 || random.chance(0.65))
      .flatMap(([weight, action]) => Array<typeof action>(weight).fill(action));
    const overlap = random.pick([0, 0.3, 0.8]);
    for (; this.#step < STEPS && this.#failure === null; this.#step++) {
      Promise.try(random.pick(actions)).catch((error) => this.#failure ??= error);
      if (random.chance(overlap)) await microtasks(random.below(600));
      else await this.#idle();
    }
    await this.#idle();
    if (this.#failure !== null) throw this.#failure;
    await this.#checkListed();
  }

  async #idle(): Promise<void> {
    do await microtasks(50); while (this.#running.size > 0);
    await microtasks(50);
  }

  #newCluster(): ModelCluster {
    return new ModelCluster(() => ++this.#counter, () => this.#counter / 1000);
  }

  #someLog(): ModelLog | undefined {
    const served = [...this.#cluster.streams.values()].filter((each) => !each.resource.restoring);
    return this.#random.pick(served.flatMap(({ logs }) => logs));
  }

  #write(): void {
    const log = this.#someLog();
    for (let left = this.#random.below(8); log && left >= 0; left--) this.#cluster.append(log);
  }

  #trim(): void {
    const log = this.#someLog();
    if (log) log.base += this.#random.below(log.records.length - log.base + 1);
  }

  #recreate(stream: string): void {
    this.#trace(`recreate ${stream}`);
    this.#cluster.create({ ...SCOPE, stream, durable: true, shards: 1 + this.#random.below(2) });
  }

  #toggleShard(): void {
    const logs = [...this.#cluster.streams.values()].flatMap(({ logs }) => logs);
    const log = logs.find(({ isDown }) => isDown) ?? this.#someLog();
    if (log) log.isDown = !log.isDown;
    this.#mayRetainMore = true;
  }

  #interrupt(): void {
    const how = this.#random.pick(["kill", "cut off", "lose power"]);
    this.#trace(how);
    const running = [...this.#running];
    const victims = how === "lose power" ? running : running.splice(this.#random.below(2), 1);
    for (const process of victims) {
      if (how === "cut off") process.isCutOff = true;
      else process.kill(), this.#running.delete(process);
    }
    if (how === "lose power") this.#volume.losePower();
  }

  #damage(): void {
    const { files } = this.#volume;
    const [path, file] = this.#random.pick([...files].filter(([, f]) => f.bytes.length > 0)) ?? [];
    if (path === undefined || file === undefined) return;
    const how = this.#random.pick(["flip", "flip", "shorten", "delete"]);
    // Spare a manifest's format number, since a higher one is refused, and its final line break.
    const skipped = path.endsWith(".json") ? 12 : 0;
    const at = skipped + this.#random.below(file.bytes.length - skipped - 1);
    this.#trace(`${how} ${path} at ${at}`);
    if (how === "delete") files.delete(path);
    else if (how === "shorten") file.bytes = file.bytes.subarray(0, at);
    else file.bytes = file.bytes.with(at, file.bytes[at]! ^ 1 << this.#random.below(8));
    this.#damaged.set(path, this.#damagedAt = this.#step);
    this.#mayRetainMore = true;
    if (path.endsWith(".json")) this.#series = [];
  }

  /** Fills the volume or frees it. An operator may respond by lowering `--keep`. */
  #resize(): void {
    const [volume, random] = [this.#volume, this.#random];
    const isFull = volume.capacityBytes !== Infinity;
    volume.capacityBytes = isFull ? Infinity : volume.usedBytes + random.below(4000);
    if (random.chance(0.5)) [this.#keep, this.#series] = [1 + random.below(4), []];
    this.#trace(`capacity ${volume.capacityBytes}, keep ${this.#keep}`);
  }

  /** Replaces the cluster with an empty one, into which a backup is restored while cron runs. */
  async #loseCluster(): Promise<void> {
    const backup = this.#backups().at(-1);
    if (backup === undefined) return;
    this.#trace("lose the cluster");
    for (const process of this.#running) process.isCutOff = true;
    this.#cluster = this.#newCluster();
    this.#series = [];
    await this.#felix(`restore DIR --backup ${backup.manifest.number} --yes`);
  }

  /** The backups whose manifests are intact, oldest first. */
  #backups(): Written[] {
    return [...this.#written].filter(([at]) => this.#volume.files.has(at) && !this.#damaged.has(at))
      .map(([, written]) => written).sort((a, b) => a.manifest.number - b.manifest.number);
  }

  /** Runs `felix backup LINE`. Never resolves if the command is killed. */
  async #felix(line: string, cluster = this.#cluster): Promise<Outcome & { isCutOff: boolean }> {
    const [process, startedAt] = [new Process(this.#random), this.#step];
    const acknowledged = [...cluster.streams.values()].filter((each) => !each.resource.restoring)
      .map((stream) => {
        const logs = stream.logs.map(({ base, records }) => ({ base, next: records.length }));
        return { stream, logs };
      });
    const volume = this.#volume.of(process, {
      replacing: (path, text) => {
        if (!/backup-/.test(path)) return;
        // A backup may lack a stream that was deleted while it ran.
        const remaining = acknowledged.filter(({ stream }) =>
          cluster.streams.get(stream.resource.stream!) === stream
        );
        const written = { manifest: JSON.parse(text).content, acknowledged: remaining, startedAt };
        this.#written.set(path, written);
        this.#damaged.delete(path);
        this.#checkNew(written);
      },
      removing: (path) => this.#damagedAt < startedAt && this.#checkRemoval(path),
    });
    const nowMs = () => this.#counter / 1000;
    const clock = { nowMs, monotonicMs: nowMs, sleep: () => process.step() };
    const open = () => Promise.resolve(cluster.site(process));
    const commands = backupCommands({ volume, clock, open });
    let [out, error] = ["", null as FelixError | null];
    const host = { out: (text: string) => out += text, err() {} } as unknown as CommandHost;
    const parsed = parseCommandLine(commands, ["backup", ...line.split(" "), "--json"]);
    if ("help" in parsed) throw new Violation("unknown command", line);
    const wasFirst = this.#running.size === 0;
    this.#mayRetainMore ||= !wasFirst;
    this.#trace(`${startedAt}: ${line}`);
    this.#running.add(process);
    try {
      await parsed.command.run(new Call(host, parsed.args, parsed.flags));
    } catch (thrown) {
      if (!(thrown instanceof FelixError)) throw thrown;
      error = thrown;
    } finally {
      this.#running.delete(process);
    }
    this.#trace(`${startedAt} ended: ${out.trim()} ${error?.message ?? ""}`);
    const wasAlone = wasFirst && this.#step === startedAt;
    return { out, error, wasAlone, isCutOff: process.isCutOff };
  }

  async #create(): Promise<void> {
    const keep = this.#keep;
    const { error, wasAlone } = await this.#felix(`create DIR --keep ${keep}`);
    if (!wasAlone) return;
    if (error === null) return this.#checkPruned(keep);
    if (!/is full/.test(error.message) || this.#mayRetainMore) return;
    if (this.#hasSurplus(keep)) throw new Violation("full volume stays full", error.message);
  }

  async #prune(): Promise<void> {
    const keep = 1 + this.#random.below(4);
    const { error, wasAlone } = await this.#felix(`prune DIR --keep ${keep}`);
    if (wasAlone && error === null) this.#checkPruned(keep);
  }

  async #verify(): Promise<void> {
    const backup = this.#random.pick(this.#backups());
    if (backup === undefined) return;
    const { number, shards, outdated } = backup.manifest;
    const wasIntact = piecesOf(shards).every((piece) => this.#isIntact(piece));
    const { error } = await this.#felix(`verify DIR --backup ${number}`);
    if (error === null && !wasIntact) throw new Violation("damage is verified", `backup ${number}`);
    if (error === null || outdated.length > 0 || this.#couldNotBegin(backup, error)) return;
    if (piecesOf(shards).some((piece) => this.#wasDamaged(piece))) return;
    throw new Violation("backup is destroyed while in use", error.message);
  }

  /** Whether the backup was pruned before the command opened it, or its manifest was damaged. */
  #couldNotBegin({ manifest }: Written, error: FelixError | null): boolean {
    const path = `DIR/backup-${String(manifest.number).padStart(6, "0")}.json`;
    if (this.#damaged.has(path) || this.#written.get(path)?.manifest !== manifest) return true;
    return !this.#volume.files.has(path) && /no backup/.test(error?.message ?? "");
  }

  /** Restores one stream under a name that an earlier copy may have. */
  async #restoreCopy(): Promise<void> {
    const backup = this.#backups().at(-1);
    const wanted = this.#random.pick(backup?.acknowledged ?? []);
    if (backup === undefined || wanted === undefined) return;
    const [cluster, { number }] = [this.#cluster, backup.manifest];
    if (this.#random.chance(0.5)) cluster.streams.delete("copy");
    const isNew = !cluster.streams.has("copy");
    const line = `restore DIR ${wanted.stream.resource.stream} --backup ${number} --as copy`;
    const { error, wasAlone } = await this.#felix(line);
    if (error !== null || !wasAlone || holds(cluster.streams.get("copy"), wanted, isNew)) return;
    throw new Violation("restore reports another stream", line);
  }

  /** Restores a whole backup into an empty cluster, and checks the result against the report. */
  async #restoreElsewhere(backup: Written | undefined): Promise<void> {
    if (backup === undefined) return;
    const { manifest, acknowledged } = backup;
    const [cluster, line] = [this.#newCluster(), `restore DIR --backup ${manifest.number}`];
    if (this.#random.chance(0.3)) cluster.uploadsUntilDeath = this.#random.below(5);
    const plan = this.#random.chance(0.3) ? await this.#felix(`${line} --dry-run`, cluster) : null;
    if (cluster.streams.size + cluster.entries.size > 0) {
      throw new Violation("dry run writes", line);
    }
    const startedAt = this.#step;
    const { error, isCutOff } = await this.#felix(line, cluster);
    if (isCutOff || this.#couldNotBegin(backup, error)) return;
    const detail = `${line}: ${error?.message}`;
    const isNamed = (resource: Resource, by = error) => !!by?.message.includes(labelOf(resource));
    for (const resource of manifest.metadata.streams) {
      const isExcused = isOutdated(manifest, resource) ||
        piecesIn(manifest, resource).some((piece) => this.#wasDamaged(piece));
      if (isNamed(resource) && !isExcused) throw new Violation("intact stream is refused", detail);
      if (!plan?.wasAlone || this.#damagedAt >= startedAt) continue;
      if (isNamed(resource) !== isNamed(resource, plan.error)) {
        throw new Violation("dry run differs", detail);
      }
    }
    for (const wanted of acknowledged) {
      const { resource } = wanted.stream;
      if (holds(cluster.streams.get(resource.stream!), wanted, true) || isNamed(resource)) continue;
      throw new Violation("stream is missing and not named", `${resource.stream}, ${detail}`);
    }
    if (cluster.entries.size < manifest.metadata.entries.length) {
      throw new Violation("credentials are missing", detail);
    }
    if (error !== null && !manifest.metadata.streams.some((resource) => isNamed(resource))) {
      throw new Violation("restore fails without naming a stream", detail);
    }
  }

  async #checkListed(): Promise<void> {
    const backups = this.#backups();
    if (backups.length === 0) return;
    const { out } = await this.#felix("list DIR");
    const listed = JSON.parse(out).backups.map(({ backup }: { backup: number }) => backup);
    if (`${listed}` !== `${backups.map(({ manifest }) => manifest.number)}`) {
      throw new Violation("list is wrong", out);
    }
    for (const backup of backups) await this.#restoreElsewhere(backup);
  }

  #isIntact({ file, bytes, crc32: sum }: Piece): boolean {
    const held = this.#volume.files.get(`DIR/data/${file}`)?.bytes;
    return held !== undefined && held.length >= bytes && crc32(held.subarray(0, bytes)) === sum;
  }

  #wasDamaged({ file }: Piece): boolean {
    return this.#damaged.has(`DIR/data/${file}`);
  }

  /** Checks that a new backup has no damage or trimmed records from before the last `#keep`. */
  #checkNew(written: Written): void {
    const { manifest } = written;
    if (manifest.outdated.length > 0) this.#series = [];
    else this.#series.push(written);
    // The series must lie entirely after the last change of `#keep`.
    const oldest = this.#series.slice(1).at(-this.#keep);
    if (oldest === undefined) return;
    for (const piece of piecesOf(manifest.shards)) {
      const damagedAt = this.#damaged.get(`DIR/data/${piece.file}`) ?? -1;
      if (this.#isIntact(piece) || damagedAt >= oldest.startedAt) continue;
      this.#failure ??= new Violation("damage is not repaired", `backup ${manifest.number}`);
    }
    for (const { stream, logs } of oldest.acknowledged) {
      for (const [shard, { base }] of logs.entries()) {
        const head = manifest.shards[shardId(stream.resource, shard)]?.[0]?.pieces[0];
        if (head === undefined || head.next - head.bytes / RECORD_BYTES >= base) continue;
        this.#failure ??= new Violation("trimmed records stay", `backup ${manifest.number}`);
      }
    }
  }

  /** Checks that a manifest which is being deleted has no stream's last good copy. */
  #checkRemoval(path: string): void {
    const [removed, backups] = [this.#written.get(path), this.#backups()];
    if (removed === undefined || !backups.includes(removed)) return;
    for (const resource of backups.at(-1)!.manifest.metadata.streams) {
      const good = backups.filter(({ manifest }) =>
        shardId(resource, 0) in manifest.shards && !isOutdated(manifest, resource) &&
        piecesIn(manifest, resource).every((piece) => this.#isIntact(piece))
      );
      if (good.length !== 1 || good[0] !== removed) continue;
      this.#failure ??= new Violation("last good copy is deleted", `${resource.stream} in ${path}`);
    }
  }

  /** Whether a backup beyond `keep` stays, other than for a stream that a restore has left out. */
  #hasSurplus(keep: number): boolean {
    const streams = this.#backups().map(({ manifest }) => manifest.metadata.streams);
    return streams.slice(0, -keep).some((own, at) => {
      const restored = streams.slice(at + 1).flat().filter((each) => each.restored_from);
      return restored.length === 0 ||
        own.every(({ stream }) => restored.some((each) => each.stream === stream));
    });
  }

  #checkPruned(keep: number): void {
    const backups = this.#backups();
    if (!this.#mayRetainMore && this.#hasSurplus(keep)) {
      throw new Violation("too many backups stay", `${backups.length} of ${keep}`);
    }
    const paths = [...this.#volume.files.keys()];
    const referring = paths.filter((path) => path.endsWith(".json") && path !== "DIR/keep.json");
    if (referring.length > backups.length) return;
    const needed = backups.flatMap(({ manifest }) => piecesOf(manifest.shards));
    for (const path of paths.filter((path) => path.endsWith(".records"))) {
      const { length } = this.#volume.files.get(path)!.bytes;
      if (needed.some(({ file, bytes }) => path.endsWith(file) && bytes >= length)) continue;
      throw new Violation("unneeded data stays", path);
    }
  }
}

function isOutdated(manifest: Manifest, resource: Resource): boolean {
  return outdatedShards(manifest, resource).length > 0;
}

/**
 * Whether `restored` is served with the acknowledged records, except those that were trimmed: in
 * the original, or since the restore unless it `isNew`.
 */
function holds(restored: ModelStream | undefined, wanted: Acknowledged, isNew: boolean): boolean {
  if (restored === undefined || restored.resource.restoring) return false;
  return wanted.logs.every(({ next }, shard) => {
    const [copy, original] = [restored.logs[shard], wanted.stream.logs[shard]!];
    if (copy === undefined || isNew && copy.base > original.base) return false;
    return copy.records.length >= next && copy.records.slice(copy.base, next)
      .every((record, at) => original.records[copy.base + at]?.equals(record));
  });
}
