// pg-boss under load: consumers fetch batches and complete them. Latency is measured through its
// own worker, which polls or, with `notify`, is woken by PostgreSQL.

import { PgBoss } from "pg-boss";
import type { Target } from "../cell.ts";
import { bulks, type Job, JobsLost, type Tally } from "./job.ts";
import { Arrivals, type QueueLoad } from "./queue_load.ts";

const NAME = "jobs";
const SCHEMA = "pgboss";
/** The shortest polling interval that pg-boss accepts. */
const POLLING_SECONDS = 0.5;

export interface PgBossOptions {
  /** Jobs fetched at once. */
  readonly batch: number;
  /** Whether PostgreSQL notifies the worker of new jobs. */
  readonly notify: boolean;
}

/** Connects to the PostgreSQL of `target` and makes the queue. */
export async function connectPgBoss(target: Target, options: PgBossOptions): Promise<QueueLoad> {
  const { batch, notify } = options;
  const boss = new PgBoss({
    host: target.hostname,
    port: target.port,
    user: "postgres",
    database: "postgres",
    schema: SCHEMA,
    useListenNotify: notify,
  });
  const failed = Promise.withResolvers<never>();
  failed.promise.catch(() => {});
  boss.on("error", failed.reject);
  await boss.start();
  await boss.createQueue(NAME, { notify });

  async function consume(tally: Tally): Promise<void> {
    while (!tally.complete) {
      const jobs = await boss.fetch<Job>(NAME, { batchSize: batch });
      if (jobs.length === 0) continue;
      const { affected } = await boss.complete(NAME, jobs.map(({ id }) => id));
      if (affected !== jobs.length) throw new JobsLost(`${affected} of ${jobs.length} completed`);
      for (const { data } of jobs) tally.acknowledged(data.number);
    }
  }

  return {
    async fill(first, count) {
      for (const bulk of bulks(first, count)) {
        await boss.insert(NAME, bulk.map((data) => ({ data })));
      }
    },
    async drain(consumers, tally) {
      tally.begin();
      const all = Promise.all(Array.from({ length: consumers }, () => consume(tally)));
      await Promise.race([all, failed.promise]);
    },
    async latency(count) {
      const arrivals = new Arrivals();
      await boss.work<Job>(NAME, { pollingIntervalSeconds: POLLING_SECONDS }, ([job]) => {
        if (job !== undefined) arrivals.arrived(job.data.number);
        return Promise.resolve();
      });
      const spreadMs = notify ? 0 : POLLING_SECONDS * 1000;
      const samples = await arrivals.time(count, (job) => boss.send(NAME, job), spreadMs);
      await boss.offWork(NAME, { wait: true });
      return samples;
    },
    async left() {
      const sql = `SELECT count(*)::int AS count FROM ${SCHEMA}.job ` +
        "WHERE name = $1 AND state <> 'completed'";
      const { rows } = await boss.getDb().executeSql(sql, [NAME]);
      return (rows[0] as { count: number }).count;
    },
    close: () => boss.stop({ graceful: false }),
  };
}
