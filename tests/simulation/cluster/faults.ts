// Every fault by name: how it begins, how it heals, and what the cluster promises under it.

import { CRASH_SHAPES, SimulatedDisk } from "@felix/storage";
import { sleep, within } from "../../support/poll.ts";
import type { Random } from "../random.ts";
import type { SimulatedBroker } from "./broker.ts";
import { MOVES_MS, SCRATCH, type SimulatedCluster } from "./cluster.ts";
import type { SimulatedProcess } from "./scheduler.ts";
import { LIVENESS_MS } from "./workload/liveness.ts";
import { eventually, ignoreFailedCall } from "./workload/liveness.ts";

export interface Scene {
  readonly cluster: SimulatedCluster;
  readonly target: SimulatedBroker;
  readonly random: Random;
  /** An earlier copy of the faulted broker's disk, for faults that restore old data. */
  readonly backup: SimulatedDisk;
  /** Logs a detail about this fault in the simulation's trace. */
  readonly note: (text: string) => void;
}

type Heal = () => unknown;

export interface Fault {
  begin(scene: Scene): Heal | Promise<Heal>;
  /** With three replicas or more, every shard stays available during the fault. */
  readonly isTolerated?: true;
  /** The fault loses no acknowledged write, even with `Leader` consistency. */
  readonly isGraceful?: true;
  /** The fault loses data that was not fsynced. */
  readonly cutsPower?: true;
  /** The fault needs at least three in-sync replicas, and no concurrent fault. */
  readonly destroysData?: true;
  /** The fault chooses its own targets, so no other fault runs concurrently. */
  readonly isExclusive?: true;
}

const TABLE = {
  crash: {
    isTolerated: true,
    async begin(scene) {
      const killed = workerOrMachine(scene);
      await crash(scene);
      for (const worker of killed) worker.kill();
      // Stop the machine's other workers, as `felix server` does when one worker exits.
      const workers = scene.cluster.workersOf(scene.target);
      const others = workers.filter((worker) => !killed.includes(worker));
      await Promise.all(others.map((worker) => worker.stop()));
      return () => workers.forEach((worker) => worker.start());
    },
  },
  restart: {
    isTolerated: true,
    isGraceful: true,
    async begin({ cluster, target }) {
      const workers = cluster.workersOf(target);
      await Promise.all(workers.map((worker) => worker.stop()));
      return () => workers.forEach((worker) => worker.start());
    },
  },
  resize: {
    isTolerated: true,
    isGraceful: true,
    isExclusive: true,
    begin({ cluster, target, random, note }) {
      const { length } = cluster.workersOf(target);
      const count = random.pick([1, 2, 3, 4].filter((count) => count !== length));
      note(`from ${length} to ${count} workers`);
      const resized = cluster.resize(target, count);
      return () => within(resized, "the retirement of surplus workers", MOVES_MS);
    },
  },
  "power-loss": {
    isTolerated: true,
    cutsPower: true,
    begin: (scene) => cutPower(scene, scene.cluster.workersOf(scene.target)),
  },
  blackout: { cutsPower: true, begin: (scene) => cutPower(scene, scene.cluster.brokers) },
  pause: {
    isTolerated: true,
    begin: onWorkerOrMachine(({ target: { process } }) => {
      process.pause();
      return () => process.resume();
    }),
  },
  flap: {
    isTolerated: true,
    begin(scene) {
      const frozenMs = scene.random.between(2500, 6000);
      const freeze = ({ target }: Scene) =>
        freezeRepeatedly(target.process, frozenMs, 2 * frozenMs);
      return onWorkerOrMachine(freeze)(scene);
    },
  },
  isolate: {
    isTolerated: true,
    begin(scene) {
      const ids = workerOrMachine(scene).map(({ id }) => id);
      return partition(
        scene,
        (from, to) => ids.includes(from) !== ids.includes(to) && ![from, to].some(isClient),
      );
    },
  },
  "one-way": {
    isTolerated: true,
    begin(scene) {
      const { cluster, random, note } = scene;
      const ids = workerOrMachine(scene).map(({ id }) => id);
      const peers = cluster.brokers.map(({ id }) => id).filter((id) => !ids.includes(id));
      const sides = [ids, random.chance(0.5) ? peers : [random.pick(peers)]];
      const [senders, receivers] = random.chance(0.5) ? sides : sides.reverse();
      note(`drops packets from ${senders} to ${receivers}`);
      return partition(scene, (from, to) => senders!.includes(from) && receivers!.includes(to));
    },
  },
  "lost-replies": {
    begin: onWorkerOrMachine((scene) =>
      partition(scene, (from, to) => from === scene.target.id && isClient(to))
    ),
  },
  "control-plane": {
    begin(scene) {
      const { cluster, random, note } = scene;
      const ids = (random.chance(0.5) ? cluster.brokers : workerOrMachine(scene)).map(({ id }) =>
        id
      );
      note(`unreachable from ${ids}`);
      const { name } = cluster.plane.process;
      return partition(
        scene,
        (...ends) => ends.includes(name) && ids.some((id) => ends.includes(id)),
      );
    },
  },
  "clock-jump": {
    begin({ cluster, target, random, note }) {
      const hosts = random.chance(0.25) ? [cluster.plane] : cluster.workersOf(target);
      const processes = hosts.map(({ process }) => process);
      const process = processes[0]!;
      cluster.scheduler.hasClockJumped = true;
      const setClock = (offsetMs: number): void => {
        const nowMs = cluster.scheduler.wallMs();
        const step = { fromMs: nowMs + process.wallOffsetMs, toMs: nowMs + offsetMs };
        cluster.scheduler.clockSteps.push(step);
        for (const each of processes) each.wallOffsetMs = offsetMs;
      };
      setClock(random.pick([-1, 1]) * random.pick([2000, 30_000, 3_600_000]));
      note(`wall clock of ${process.name} by ${process.wallOffsetMs} ms`);
      return () => setClock(0);
    },
  },
  "client-clock": {
    isTolerated: true,
    isGraceful: true,
    begin({ cluster, random, note }) {
      const processes = [...cluster.clientProcesses];
      for (const process of processes) {
        process.wallOffsetMs = random.pick([-1, 1]) * random.pick([0, 30_000, 3_600_000]);
        if (!process.isDead) note(`wall clock of ${process.name} by ${process.wallOffsetMs} ms`);
      }
      return () => processes.forEach((process) => process.wallOffsetMs = 0);
    },
  },
  "token-outage": {
    isGraceful: true,
    async begin({ cluster, random, note }) {
      cluster.tokenOutage = random.pick(["throws", "hangs"] as const);
      // Sometimes make the outage long enough for every token to expire, including the brokers' 60
      // s leeway.
      const isLong = cluster.profile.tokenSeconds < 60 && random.chance(0.5);
      note(`the token source ${cluster.tokenOutage}${isLong ? " until all have expired" : ""}`);
      if (isLong) await sleep((cluster.profile.tokenSeconds + 65) * 1000);
      return () => cluster.tokenOutage = null;
    },
  },
  "slow-disk": {
    begin: onWorkerOrMachine(({ target: { volume }, random, note }) => {
      volume.slowMs = random.pick([50, 300, 2000]);
      note(`${volume.slowMs} ms`);
      return () => volume.slowMs = 0;
    }),
  },
  "hung-disk": {
    isTolerated: true,
    begin: onWorkerOrMachine(({ target: { volume } }) => {
      volume.isHung = true;
      return () => volume.isHung = false;
    }),
  },
  "failing-disk": {
    isTolerated: true,
    begin: onWorkerOrMachine(({ cluster, target, random, note }) => {
      target.volume.failureRate = random.pick([0.05, 1]);
      note(`failure rate ${target.volume.failureRate}`);
      return async () => {
        target.volume.mend(random.chance(0.5));
        // If shards have only one replica, restart the broker: after a failed fsync, its log is
        // only guaranteed to recover on a restart.
        if (cluster.profile.replicas === 1) await target.stop().then(() => target.start());
      };
    }),
  },
  "full-disk": {
    isTolerated: true,
    begin: onWorkerOrMachine(({ target: { volume: { disk } }, random }) => {
      const usedBytes = disk.paths().reduce((sum, path) => sum + disk.fileSize(path)!, 0);
      disk.capacityBytes = usedBytes + random.below(500);
      return () => disk.capacityBytes = Infinity;
    }),
  },
  "bit-rot": {
    destroysData: true,
    begin(scene) {
      flipBit(scene);
      return () => {};
    },
  },
  "flip-file": whileDown(flipBit),
  "cut-file": whileDown((scene) => {
    const { disk, path, bytes, position } = pickByte(scene);
    disk.setBytes(path, bytes.slice(0, position));
  }),
  "delete-file": whileDown((scene) => {
    const { disk, path } = pickByte(scene);
    disk.unlink(path);
  }),
  "restore-backup": whileDown(({ target, backup }) => target.volume.disk = backup),
  "lag-loss-crash": { destroysData: true, begin: lagLossCrash },
  move: {
    isTolerated: true,
    isGraceful: true,
    async begin(scene) {
      await beginMove(scene);
      return () => {};
    },
  },
  "crash-in-move": {
    isTolerated: true,
    isExclusive: true,
    async begin(scene) {
      const { cluster, random, note } = scene;
      const target = cluster.broker(random.pick(await beginMove(scene)));
      await sleep(random.next() * random.pick([30, 300, 3000]));
      note(`crash of ${target.id}`);
      await crash({ ...scene, target });
      return () => target.start();
    },
  },
  drain: {
    isTolerated: true,
    isGraceful: true,
    async begin({ cluster: { plane }, target, note }) {
      const path = `/v1/nodes/${target.id}`;
      await plane.ask("POST", `${path}/drain`).catch((error) => note(`${error}`));
      const activate = () =>
        plane.ask("PATCH", path, { lifecycle: "live" }).then(() => null, String);
      return () => eventually("a drained broker cannot be activated", activate);
    },
  },
  grow: {
    isExclusive: true,
    async begin(scene) {
      const added = scene.cluster.addMachine();
      scene.note(`adds ${added.id}`);
      const heal = await disturbMoves(scene);
      return async () => {
        await heal();
        await scene.cluster.balanced(added);
      };
    },
  },
  shrink: {
    isExclusive: true,
    async begin(scene) {
      const { cluster, target, note } = scene;
      const machines = new Set(cluster.brokers.map(({ machine }) => machine)).size;
      if (machines <= Math.max(3, cluster.profile.replicas)) {
        note(`adds ${cluster.addMachine().id}`);
      }
      await cluster.plane.ask("POST", `/v1/nodes/${cluster.workersOf(target)[0]!.id}/drain`);
      const heal = await disturbMoves(scene);
      return async () => {
        await heal();
        await cluster.removeMachine(target);
      };
    },
  },
  recreate: { isTolerated: true, isGraceful: true, begin: recreate },
} satisfies Record<string, Fault>;

export type FaultName = keyof typeof TABLE;

export const FAULTS: Readonly<Record<FaultName, Fault>> = TABLE;

/** Begins a fault on any machine, soon after the cluster has started to grow or shrink. */
async function disturbMoves(scene: Scene): Promise<Heal> {
  const { cluster, random, note } = scene;
  await sleep(random.between(500, 8000));
  const name = random.pick(["crash", "restart", "pause", "isolate", "hung-disk"] as const);
  const target = random.pick(cluster.brokers);
  note(`${name} of ${target.id}`);
  return await FAULTS[name].begin({ ...scene, target });
}

/** Freezes and resumes a process in turns, until the returned function is called. */
export function freezeRepeatedly(
  process: SimulatedProcess,
  frozenMs: number,
  runningMs: number,
): Heal {
  let timer: ReturnType<typeof setTimeout>;
  function freeze(): void {
    process.pause();
    timer = setTimeout(resume, frozenMs);
  }
  function resume(): void {
    process.resume();
    timer = setTimeout(freeze, runningMs);
  }
  freeze();
  return () => {
    clearTimeout(timer);
    process.resume();
  };
}

function isClient(name: string): boolean {
  return name === "clients" || name.startsWith("worker");
}

/** The target alone or, half the time, all workers of its machine. */
function workerOrMachine({ cluster, target, random, note }: Scene): SimulatedBroker[] {
  const workers = cluster.workersOf(target);
  if (workers.length === 1 || random.chance(0.5)) return [target];
  note("on the whole machine");
  return workers;
}

function onWorkerOrMachine(begin: (scene: Scene) => Heal): Fault["begin"] {
  return (scene) => {
    const heals = workerOrMachine(scene).map((target) => begin({ ...scene, target }));
    return () => Promise.all(heals.map((heal) => heal()));
  };
}

/** Kills the target between two disk operations, or after a short delay if it does too few. */
async function crash({ target, random }: Scene): Promise<void> {
  let operations = random.below(12);
  target.volume.beforeChange = () => operations-- === 0 && target.kill();
  for (let waits = random.below(100); waits > 0 && !target.process.isDead; waits--) await sleep(3);
  target.volume.beforeChange = null;
  target.kill();
}

/** Requests a move of a random shard; returns its source and destination. */
async function beginMove({ cluster, random, note }: Scene): Promise<string[]> {
  const assignments = await cluster.assignments();
  const { tenant_id, namespace, stream, shard, kind, leader } = random.pick(assignments);
  const destination = random.pick(cluster.brokers.filter(({ id }) => id !== leader)).id;
  note(`${stream}/${shard} from ${leader} to ${destination}`);
  const move = { tenant_id, namespace, stream, shard, kind, destination };
  await cluster.plane.ask("POST", "/v1/shard-moves", move).catch((error) => note(`${error}`));
  return [leader, destination];
}

/**
 * Injects three faults: one follower lags, the other loses the records that it acknowledged
 * meanwhile, and the leader dies. The two followers may form a majority, but must wait for a
 * replica that has the records.
 */
async function lagLossCrash(scene: Scene): Promise<Heal> {
  const { cluster, target, random, backup, note } = scene;
  const followed = (await cluster.assignments()).filter(({ stream, replicas }) =>
    stream !== SCRATCH && replicas.includes(target.id)
  );
  if (followed.length === 0) return () => {};
  const { stream, leader, replicas } = random.pick(followed);
  const lagging = random.pick(replicas.filter((id) => id !== target.id));
  const worst = mayLoseVolume(cluster) ? "volume" : "backup";
  const loss = random.pick(["backup", worst, "segment"] as const);
  note(`${stream}: ${lagging} lags, ${target.id} loses data (${loss}), ${leader} dies`);
  const reconnect = partition(scene, (...ends) => ends.includes(leader) && ends.includes(lagging));
  await sleep(random.between(300, 1800));
  target.kill();
  const { volume } = target;
  if (loss === "backup") volume.restore(backup);
  else if (loss === "volume") volume.disk = new SimulatedDisk();
  else {
    const paths = volume.disk.paths().filter((path) =>
      path.includes(stream) && path.endsWith(".log")
    );
    volume.disk.unlink(random.pick(paths));
    volume.disk = volume.snapshot();
  }
  cluster.broker(leader).kill();
  target.start();
  reconnect();
  await sleep(random.pick([0, 8000]));
  return () => cluster.broker(leader).start();
}

async function cutPower(scene: Scene, brokers: readonly SimulatedBroker[]): Promise<Heal> {
  await crash(scene);
  for (const broker of brokers) {
    const shape = scene.random.pick(CRASH_SHAPES);
    scene.note(`unsynced on ${broker.id}: names ${shape.names}, data ${shape.data}`);
    broker.kill();
    broker.volume.losePower(shape);
  }
  return () => brokers.forEach((broker) => broker.start());
}

function partition({ cluster }: Scene, drops: (from: string, to: string) => boolean): Heal {
  cluster.scheduler.partitions.add(drops);
  return () => cluster.scheduler.partitions.delete(drops);
}

function whileDown(damage: (scene: Scene) => void): Fault {
  return {
    destroysData: true,
    async begin(scene) {
      const { target, random } = scene;
      await (random.chance(0.5) ? crash(scene) : target.stop());
      damage(scene);
      target.volume.disk = target.volume.snapshot();
      return () => target.start();
    },
  };
}

/**
 * Picks a random byte on the target broker's disk to corrupt. Half the picks are restricted to
 * segment files, since most files are metadata.
 */
function pickByte({ cluster, target: { volume: { disk } }, random, note }: Scene) {
  // Do not damage the stream that is deleted and recreated: its replicas are not compared, so
  // damage to it could accumulate unnoticed.
  const files = disk.paths().filter((path) => disk.fileSize(path)! > 0 && !path.includes(SCRATCH))
    .filter((path) => !path.endsWith("/store-id") || mayLoseVolume(cluster));
  const segments = files.filter((path) => path.endsWith(".log"));
  const path = random.pick(random.chance(0.5) && segments.length > 0 ? segments : files);
  const bytes = disk.bytes(path);
  const position = random.below(bytes.length);
  note(`${path}, byte ${position} of ${bytes.length}`);
  return { disk, path, bytes, position };
}

/**
 * Whether a fault may destroy a broker's disk. It may only if the control plane is configured to
 * replace lost replicas before the test's recovery deadline; by default it waits longer.
 */
function mayLoseVolume({ profile }: Scene["cluster"]): boolean {
  return profile.restoreAfterMs < LIVENESS_MS;
}

function flipBit(scene: Scene): void {
  const { disk, path, bytes, position } = pickByte(scene);
  bytes[position]! ^= 1 << scene.random.below(8);
  disk.open(path, "write").write(bytes, position, position + 1, position);
}

/** Deletes and recreates a stream, and checks on healing that it has none of its old records. */
async function recreate({ cluster, random }: Scene): Promise<Heal> {
  const marker = `before ${performance.now()}`;
  const old = await cluster.connect().catch(ignoreFailedCall);
  const ack = await old?.stream(SCRATCH).publish(marker).catch(ignoreFailedCall);
  await cluster.deleteStream(SCRATCH);
  await sleep(random.pick([0, 100, 3000]));
  await cluster.createStream(SCRATCH);
  return async () => {
    if (old === null) return;
    await using client = old;
    await eventually("a recreated stream", async () => {
      await client.stream(SCRATCH).publish("after");
      const { records } = await client.stream(SCRATCH).read();
      return ack && records.some((record) => record.text() === marker) ? "has old records" : null;
    });
  };
}
