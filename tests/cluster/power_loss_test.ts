// Real power losses. The servers keep their data on ext4 in a loop-mounted file, and are frozen
// under load. A copy of that file then has only what reached the device, and they continue on it.

import { assert, assertEquals } from "@std/assert";
import { connect, type FelixClient } from "@felix/client";
import { Machines } from "../support/clusters/machines.ts";
import { mayMount, skippedWithoutRoot } from "../support/mounts.ts";
import { poll, sleep } from "../support/poll.ts";

const SHARDS = [0, 1, 2, 3, 4, 5];
/** Small segments, and frequent retention, so that logs roll and lose segments under the load. */
const SETTINGS = "FELIX_DURABLE_SEGMENT_BYTES=262144 FELIX_DURABLE_RETENTION_INTERVAL_SECONDS=1";
const WAIT = { everyMs: 500, deadlineMs: 120_000 };
const decode = (bytes: Uint8Array | null) => bytes === null ? "" : new TextDecoder().decode(bytes);

/** Writers, and what was acknowledged to them. */
class Load {
  /** Of each shard, the records by offset, and the offset below which they are trimmed. */
  readonly #shards = SHARDS.map(() => ({ records: new Map<bigint, string>(), trimmed: 0n }));
  /** Whether each job is completed, by its id. */
  readonly #jobs = new Map<string, boolean>();
  #value = 0;
  #sum = 0;
  #serial = 0;

  /** One step of each writer. */
  writers(client: FelixClient): (() => Promise<unknown>)[] {
    const [stream, queue] = [client.stream("log"), client.queue("jobs")];
    return [
      ...this.#shards.map((state, shard) => async () => {
        const text = `${++this.#serial}`.padEnd(shard < 2 ? 30_000 : 200, ".");
        const offset = (await stream.publish(text, { shard })).offset!;
        state.records.set(offset, text);
        if (shard >= 2 || offset - state.trimmed < 40n) return;
        const before = offset - 10n;
        for (const old of state.records.keys()) if (old < before) state.records.delete(old);
        await stream.trim(before, { shard, expectedOffset: offset + 1n });
        state.trimmed = before;
      }),
      async () => {
        const id = `job-${++this.#serial}`;
        await queue.add(id, { id, dedupeMs: 86_400_000 });
        if (!this.#jobs.has(id)) this.#jobs.set(id, false);
      },
      async () => {
        for (const job of await queue.claim({ max: 1, waitMs: 200 })) {
          await job.complete("done");
          this.#jobs.set(job.id, true);
        }
      },
      async () => {
        const value = ++this.#serial;
        await client.cache("values").put("key", `${value}`);
        this.#value = value;
      },
      async () => this.#sum = Number(await client.counters("values").add("sum", 1)),
    ];
  }

  /** What was acknowledged, and is lost or undone. */
  async lost(client: FelixClient): Promise<string[]> {
    const lost: string[] = [];
    for (const [shard, { records, trimmed }] of this.#shards.entries()) {
      const found = new Map<bigint, string>();
      let from: bigint | undefined;
      for (;;) {
        const page = await client.stream("log").read({ shard, ...from !== undefined && { from } });
        for (const { offset, payload } of page.records) found.set(offset, decode(payload));
        if (page.next === from) break;
        from = page.next;
      }
      if ([...found.keys()].some((offset) => offset < trimmed)) lost.push(`trim of ${shard}`);
      for (const [offset, text] of records) {
        if (found.get(offset) !== text) lost.push(`record ${shard}/${offset}`);
      }
    }
    for (const [id, isCompleted] of this.#jobs) {
      const job = await client.queue("jobs").job(id).info();
      if (job?.data !== id || isCompleted && job.state !== "completed") lost.push(id);
    }
    if (Number(decode(await client.cache("values").get("key"))) < this.#value) lost.push("put");
    if (Number(await client.counters("values").get("sum")) < this.#sum) lost.push("sum");
    return lost;
  }
}

/** Runs servers through `losses` power losses; resolves to what the first that lost data lost. */
async function survive(ids: readonly number[], mode: string, losses: number): Promise<string[]> {
  await using machines = await Machines.create({});
  const { shell } = machines;
  // The file system's journal must not commit by itself while the file is copied.
  const mount = "mount -o loop,commit=600 disk.img disk";
  await shell.type(
    `mkdir disk; truncate -s 600M disk.img; mkfs.ext4 -q -b 4096 disk.img; ${mount}`,
  );
  const start = async () => {
    for (const id of ids) {
      const server = `felix server prod/node-${id} --data ${machines.folder}/disk/${id}`;
      machines.start(id, `env FELIX_DURABLE_FSYNC_MODE=${mode} ${SETTINGS} ${server}`);
    }
    await machines.status();
  };
  const load = new Load();
  try {
    await machines.init(ids);
    for (const id of ids) await machines.install(id);
    await start();
    await machines.felix(`stream create log --shards ${SHARDS.length}`);
    await machines.felix("stream create jobs");
    await machines.felix("cache create values");
    for (let loss = 0; loss < losses; loss++) {
      await freezeUnder(load, machines, ids);
      await shell.type("cp --sparse=always disk.img copy.img");
      await machines.killAll();
      await poll(() => shell.type("umount disk"), WAIT);
      await shell.type(`mv copy.img disk.img; ${mount}`);
      // The directory shows that the file was in use, even if a checkpoint had just removed it.
      const isShared = (await shell.type("find disk -name shared-fsync")) !== "";
      assertEquals(isShared, mode === "shared");
      await start();
      await using client = await connect(machines.admin);
      const lost = await load.lost(client);
      if (lost.length > 0) return lost;
    }
    return [];
  } finally {
    await machines.killAll();
    await shell.type("umount --lazy disk || true");
  }
}

/** Runs the load until every writer has made progress, and then stops the servers' processes. */
async function freezeUnder(load: Load, machines: Machines, ids: readonly number[]): Promise<void> {
  const client = await connect(machines.admin);
  let isFrozen = false;
  const writers = load.writers(client);
  const steps = writers.map(() => 0);
  const running = writers.map(async (write, at) => {
    while (!isFrozen) await write().then(() => steps[at]!++, () => sleep(100));
  });
  try {
    await poll(() => steps.every((count) => count >= 60), WAIT);
    const pids = ids.flatMap((id) => machines.pids(id));
    for (const pid of pids) Deno.kill(pid, "SIGSTOP");
    const states = `cat ${pids.map((pid) => `/proc/${pid}/task/*/status`).join(" ")} | grep ^State`;
    await poll(async () => !/State:\s+[^T\s]/.test(await machines.shell.type(states)));
  } finally {
    isFrozen = true;
    await client.close({ drainMs: 0 });
    await Promise.all(running);
  }
}

// Mounting needs privileges that not every machine grants, and a file needs a loop device.
const cannotLoop = !await mayMount() || !await Deno.stat("/dev/loop-control").catch(() => null);
const ignore = skippedWithoutRoot(cannotLoop, "power loss");

for (const mode of ["on_commit", "shared"]) {
  for (const ids of [[1], [1, 2, 3]]) {
    const servers = ids.length === 1 ? "one server" : "three servers";
    Deno.test(`a power loss of ${servers} in mode ${mode} loses nothing`, { ignore }, async () => {
      assertEquals(await survive(ids, mode, ids.length === 1 ? 2 : 1), []);
    });
  }
}

Deno.test("as a control, a power loss in mode none loses records", { ignore }, async () => {
  assert((await survive([1], "none", 1)).some((what) => what.startsWith("record")));
});
