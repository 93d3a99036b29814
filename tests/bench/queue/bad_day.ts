// Takes a broker with a heap of 512 MiB through a million failed jobs, a restart, their retry, and
// the return of its disk and memory, while another queue keeps working. Run with
// `deno task bench bad-day [JOBS]`.
// deno-lint-ignore-file no-console -- a command that prints its figures

import { connectTo } from "../../support/dev_client.ts";
import { freePorts } from "../../support/free_ports.ts";
import { poll, sleep } from "../../support/poll.ts";
import { DevBroker } from "../../support/servers.ts";
import { bytesIn, mebibytes } from "./disk_use.ts";
import { bulks, type Job, JobsLost } from "./job.ts";

const JOBS = Number(Deno.args[0] ?? 1_000_000);
const ERROR_PAGE = "<p>We are sorry, but something went wrong.</p>".repeat(6);
const PATIENT = { everyMs: 500, deadlineMs: 1_800_000 };

const env = {
  DENO_V8_FLAGS: "--max-old-space-size=512",
  FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "2",
};
const port = (await freePorts(1))[0]!;
await using broker = await DevBroker.start({ durable: true, env, port });
await using client = await connectTo(broker, { transport: "tcp" });
await using neighbour = await connectTo(broker, { transport: "tcp" });
const [mail, other] = [client.queue<Job>("events"), neighbour.queue("wide")];
await mail.configure({ retentionMs: 5000, attempts: 2 });
await other.configure({ retentionMs: 5000 });
await using _answering = other.work(() => {});

/** Runs a phase beside a steady flow of jobs through the other queue, and prints its row. */
async function phase(name: string, work: () => Promise<unknown>): Promise<void> {
  const [startMs, waitsMs] = [performance.now(), [] as number[]];
  let isOver = false;
  const ask = async (): Promise<void> => {
    for (; !isOver; await sleep(50)) {
      const askedMs = performance.now();
      await (await other.add(null, { timeoutMs: 60_000 })).result();
      waitsMs.push(Math.round(performance.now() - askedMs));
    }
  };
  await Promise.all([ask(), work().finally(() => isOver = true)]);
  waitsMs.sort((one, next) => one - next);
  const gauges = ["felix_jobs_memory", "process_heap", "process_resident_memory"];
  const bytes = await Promise.all(gauges.map((gauge) => broker.metric(`${gauge}_bytes`)));
  console.log(
    [
      name,
      `${((performance.now() - startMs) / 1000).toFixed(0)} s`,
      ...[bytesIn(broker.state), ...bytes].map(mebibytes),
      `${waitsMs[waitsMs.length >> 1]} / ${waitsMs.at(-1)} ms`,
    ].join(" | "),
  );
}

console.log("After | Time | Disk | Job memory | Heap | Resident | Other queue, median / worst");
await phase("the start", () => sleep(2000));
await phase(`${JOBS} jobs have failed twice`, async () => {
  for (const bulk of bulks(0, JOBS)) await mail.addMany(bulk.map((data) => ({ data })));
  const fail = ({ data }: { data: Job }) => Promise.reject(`502 for ${data.number}: ${ERROR_PAGE}`);
  await using _worker = mail.work(fail, { concurrency: 1000, onError() {} });
  await poll(async () => (await mail.counts()).dead === JOBS, PATIENT);
});
await phase("a kill and a restart", async () => {
  await broker.kill();
  await broker.restart();
  await poll(async () => (await mail.counts()).dead === JOBS, PATIENT);
});
await phase("retryDead", async () => {
  const count = await mail.retryDead();
  if (count !== JOBS) throw new JobsLost(`${count} of ${JOBS} dead jobs were retried`);
});
await phase("all jobs have completed", async () => {
  const seen = new Uint8Array(JOBS);
  await using _worker = mail.work(({ data }) => void seen[data.number]!++, { concurrency: 1000 });
  await poll(async () => Object.values(await mail.counts()).every((count) => !count), PATIENT);
  if (seen.includes(0)) throw new JobsLost(`job ${seen.indexOf(0)} did not run again`);
});
await phase("90 s more", () => sleep(90_000));
