// `felix queue` and `felix schedule`: the counts, limits and recurring jobs of a job queue.

import { FelixError, NotFoundError } from "@felix/client";
import type { QueueSettings, ScheduleRule } from "@felix/client";
import { queueStatus } from "@felix/client/internal";
import { visible } from "../output/visible_text.ts";
import { doing, showing } from "../admin/command_forms.ts";
import { CONSISTENCY, SPREAD, spreadOf } from "../admin/settings.ts";
import { YES } from "../arguments.ts";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { type FlagValues, usageError } from "../flags.ts";
import {
  GROUP,
  groupOf,
  JOB_FLAGS,
  jobData,
  jobFields,
  preview,
  queueOf,
  timeFlag,
} from "./job_commands.ts";
import { bytesMember, duration, table } from "../output/text.ts";

/** The flag of each numeric setting. */
const LIMITS = {
  concurrency: "concurrency",
  keyConcurrency: "key-concurrency",
  attempts: "attempts",
  resultTtlMs: "result-ttl-ms",
  retentionMs: "retention-ms",
  deadRetentionMs: "dead-retention-ms",
} as const;

const COUNTED = ["waiting", "active", "retrying", "parked", "delayed", "dead"] as const;

async function list(call: Call): Promise<void> {
  await using client = await call.connect();
  const listed = await client.queues();
  const readable = listed.filter(({ error }) => error === undefined);
  const queues = readable.map(({ name, group, counts, heldUntil }) => ({
    name,
    group,
    parked: 0,
    ...counts,
    ...heldUntil && { held_until: isoOf(heldUntil) },
  }));
  const head = ["QUEUE", "GROUP", ...COUNTED.map((state) => state.toUpperCase())];
  const rows = queues.map((each) => [each.name, each.group, ...COUNTED.map((at) => `${each[at]}`)]);
  call.print({ queues }, table(head, rows));
  const unreadable = listed.flatMap(({ name, error }) => error ? `${name}: ${error.message}` : []);
  if (unreadable.length === 0) return;
  const message = `the list lacks queues that cannot be read: ${unreadable.join("; ")}`;
  throw new FelixError("broker_error", { message, operation: "queues" });
}

async function drain(call: Call): Promise<void> {
  const delayed = call.flags.has("delayed");
  const states = delayed ? "waiting, retrying and delayed" : "waiting and retrying";
  await call.confirmInNamespace(
    `Cancel all ${states} jobs of ${call.args[0]}? They will never run.`,
  );
  await using client = await call.connect();
  const cancelled = await queueOf(client, call).drain({ delayed });
  call.printLine({ cancelled }, `cancelled ${cancelled}`);
}

/** Applies `change`, if given, then prints the queue's counts and settings. */
async function show(call: Call, change?: Partial<QueueSettings>): Promise<void> {
  await using client = await call.connect();
  const queue = queueOf(client, call);
  const settings = await (change === undefined ? queue.settings() : queue.configure(change));
  const { paused, concurrency, keyConcurrency, rate, attempts, resultTtlMs, claims } = settings;
  const { keyRate, backoff } = settings;
  const { counts: { parked = 0, ...counts }, heldUntil } = await queueStatus(queue);
  const state = {
    ...counts,
    parked,
    paused,
    held_until: isoOf(heldUntil),
    concurrency,
    key_concurrency: keyConcurrency,
    ...settings.keySlots && { key_slots: settings.keySlots },
    rate: rate && `${rate.max}/${rate.perMs}`,
    key_rate: keyRate && `${keyRate.max}/${keyRate.perMs}`,
    attempts,
    backoff: backoff && `${backoff.baseMs}/${backoff.maxMs}`,
    result_ttl_ms: resultTtlMs,
    retention_ms: settings.retentionMs,
    dead_retention_ms: settings.deadRetentionMs,
    claims,
    keep: settings.keep,
    group: groupOf(call),
  };
  const lines = Object.entries(state).map(([name, value]) =>
    `${name.padEnd(19)}${visible(String(value ?? "-"))}\n`
  );
  call.print(state, lines.join(""));
}

function changeOf(flags: FlagValues): Partial<QueueSettings> {
  const change: { -readonly [Name in keyof QueueSettings]?: QueueSettings[Name] } = {};
  for (const name of Object.keys(LIMITS) as (keyof typeof LIMITS)[]) {
    if (flags.has(LIMITS[name])) change[name] = flags.count(LIMITS[name]) || null;
  }
  for (const [name, flag] of [["rate", "rate"], ["keyRate", "key-rate"]] as const) {
    if (!flags.has(flag)) continue;
    const [, max, perMs] = /^0$|^(\d+)\/(\d+)$/.exec(flags.text(flag)!) ??
      usageError(`--${flag} takes MAX/MS, or 0`);
    change[name] = max === undefined ? null : { max: Number(max), perMs: Number(perMs) };
  }
  if (flags.has("backoff")) {
    const [, base, max] = /^0$|^(\d+)(?:\/(\d+))?$/.exec(flags.text("backoff")!) ??
      usageError("--backoff takes BASE or BASE/MAX in milliseconds, or 0");
    change.backoff = base ? { baseMs: Number(base), ...max && { maxMs: Number(max) } } : null;
  }
  if (flags.has("key-slots")) change.keySlots = flags.text("key-slots") as "started" | "running";
  const claims = flags.text("claims");
  const keep = flags.text("keep");
  if (claims !== undefined) change.claims = claims as QueueSettings["claims"];
  if (keep !== undefined && keep !== "true" && keep !== "false") {
    usageError("--keep is true or false");
  }
  if (keep !== undefined) change.keep = keep === "true";
  return Object.keys(change).length > 0 ? change : usageError("name a setting to change");
}

async function putSchedule(call: Call): Promise<void> {
  const { flags, args: [, name, text] } = call;
  if (flags.has("cron") === flags.has("every-ms")) usageError("give --cron or --every-ms");
  const rule: ScheduleRule = {
    cron: flags.text("cron"),
    timeZone: flags.text("time-zone"),
    everyMs: flags.count("every-ms"),
    missed: flags.text("missed") as ScheduleRule["missed"],
    startAt: timeFlag(call, "start-at"),
    endAt: timeFlag(call, "end-at"),
    count: flags.count("count"),
    overlap: flags.text("overlap") as ScheduleRule["overlap"],
    offsetMs: flags.count("offset-ms"),
    skipIfWaiting: flags.has("skip-if-waiting"),
  };
  const fields = jobFields(call);
  const data = await jobData(call, text ?? "");
  await using client = await call.connect();
  await queueOf(client, call).schedule(name!, rule, data, fields);
  call.printLine({ name, done: "scheduled" }, `scheduled ${name}`);
}

async function listSchedules(call: Call): Promise<void> {
  await using client = await call.connect();
  const all = await queueOf(client, call).schedules();
  const schedules = all.map(({ name, cron, timeZone, everyMs, missed, nextAt, data, ...rest }) => ({
    name,
    cron: cron ?? null,
    time_zone: cron === undefined ? null : timeZone ?? "UTC",
    every_ms: everyMs ?? null,
    missed: missed ?? "one",
    start_at: isoOf(rest.startAt),
    end_at: isoOf(rest.endAt),
    count: rest.count ?? null,
    fired: rest.fired ?? null,
    overlap: rest.overlap ?? "allow",
    ...rest.offsetMs !== undefined && { offset_ms: rest.offsetMs },
    ...rest.skipIfWaiting && { skip_if_waiting: true },
    next_at: nextAt?.toISOString() ?? null,
    ...data && bytesMember("data", data),
  }));
  const rows = schedules.map(({ name, cron, time_zone, every_ms, next_at, ...rest }, at) => {
    const when = cron === null ? `every ${duration(every_ms!)}` : `${cron} (${time_zone})`;
    const bounds = [
      rest.start_at && `from ${rest.start_at}`,
      rest.end_at && `until ${rest.end_at}`,
      rest.count && `${rest.fired ?? 0} of ${rest.count} runs`,
      rest.overlap === "skip" && "no overlap",
      rest.skip_if_waiting && "no backlog",
      rest.offset_ms && `shifted by ${duration(rest.offset_ms)}`,
    ];
    return [
      name,
      [when, ...bounds].filter(Boolean).join(", "),
      next_at ?? "never",
      preview(all[at]!.data),
    ];
  });
  call.print({ schedules }, table(["NAME", "WHEN", "NEXT", "DATA"], rows));
}

function isoOf(time: Date | number | undefined): string | null {
  return time === undefined ? null : new Date(time).toISOString();
}

async function runSchedule(call: Call): Promise<void> {
  await using client = await call.connect();
  const { id } = await queueOf(client, call).runSchedule(call.args[1]!);
  call.printLine({ id }, id);
}

async function deleteSchedule(call: Call): Promise<void> {
  const [queue, name] = call.args as [string, string];
  await using client = await call.connect();
  if (!await queueOf(client, call).unschedule(name)) {
    throw new NotFoundError({ message: `no schedule ${name} in ${queue}`, operation: "schedule" });
  }
  call.printLine({ name, done: "deleted" }, `deleted ${name}`);
}

export const QUEUE_COMMANDS: readonly Command[] = [
  {
    name: "queue list",
    takes: "",
    summary: "list the queues of the namespace with their jobs by state",
    examples: ["queue list", "queue list --json"],
    run: list,
  },
  {
    name: "queue show",
    takes: "QUEUE",
    summary: "count jobs by state, and show the settings and the end of a hold",
    flags: GROUP,
    examples: ["queue show events"],
    run: (call) => show(call),
  },
  showing({
    name: "queue create",
    takes: "QUEUE",
    summary:
      "create a queue that keeps finished jobs for 7 days; it is listed once it has had a job",
    flags: { ...SPREAD, ...CONSISTENCY },
    examples: ["queue create mail", "queue create thumbnails --shards 4"],
    show: (admin, { args, flags }) =>
      admin.streams.create({ name: args[0]!, kind: "queue", ...spreadOf(flags) }),
  }),
  doing({
    name: "queue delete",
    takes: "QUEUE",
    summary: "delete a queue's stream, with the jobs and schedules of all its groups",
    examples: ["queue delete mail --yes"],
    within: () => ({}),
    question: ({ args }) =>
      `Delete the stream ${args[0]} with all its records, jobs and schedules?`,
    done: "deleted",
    run: (admin, { args }) => admin.streams.delete(args[0]!),
  }),
  {
    name: "queue update",
    takes: "QUEUE",
    summary: "change settings; 0 restores a default",
    flags: {
      concurrency: { takes: "N", summary: "maximum active jobs, across all workers" },
      "key-concurrency": { takes: "N", summary: "started jobs per key; 1 keeps a key in order" },
      "key-slots": { takes: "MODE", summary: "started, or running to count only those per key" },
      rate: { takes: "MAX/MS", summary: "rate limit: at most MAX deliveries per MS milliseconds" },
      "key-rate": { takes: "MAX/MS", summary: "rate limit of each key" },
      attempts: JOB_FLAGS["attempts"]!,
      backoff: {
        takes: "BASE[/MAX]",
        summary: "first and highest bound of the delay between attempts, in milliseconds",
      },
      "result-ttl-ms": { takes: "MS", summary: "how long results are stored" },
      "retention-ms": {
        takes: "MS",
        summary: "remove finished jobs this long after they were added; 0 for never",
      },
      "dead-retention-ms": { takes: "MS", summary: "discard dead jobs this long after they died" },
      claims: { takes: "MODE", summary: "leader, or durable to survive a failover" },
      keep: { takes: "BOOLEAN", summary: "whether retention spares unfinished and dead jobs" },
      ...GROUP,
    },
    examples: [
      "queue update events --key-concurrency 1 --rate 100/1000",
      "queue update events --key-rate 10/60000 --backoff 1000/60000",
      "queue update events --retention-ms 86400000",
    ],
    run: (call) => show(call, changeOf(call.flags)),
  },
  {
    name: "queue pause",
    takes: "QUEUE",
    summary: "stop deliveries to all workers",
    flags: GROUP,
    examples: ["queue pause events"],
    run: (call) => show(call, { paused: true }),
  },
  {
    name: "queue resume",
    takes: "QUEUE",
    summary: "deliver jobs again, after a pause or during a hold",
    flags: GROUP,
    examples: ["queue resume events"],
    run: (call) => show(call, { paused: false }),
  },
  {
    name: "queue drain",
    takes: "QUEUE",
    summary: "cancel all waiting and retrying jobs",
    flags: { delayed: { summary: "also cancel delayed jobs, for every group" }, ...GROUP, ...YES },
    examples: ["queue drain events --delayed --yes"],
    run: drain,
  },
  {
    name: "schedule create",
    aliases: ["schedule update"],
    takes: "QUEUE NAME [DATA]",
    summary: "create or replace a recurring job",
    flags: {
      cron: { takes: "PATTERN", summary: "five fields, or six with seconds first" },
      "time-zone": { takes: "ZONE", summary: "IANA zone of the pattern; default UTC" },
      "every-ms": { takes: "MS", summary: "at a fixed interval instead" },
      "offset-ms": { takes: "MS", summary: "shift the runs of --every-ms by this time" },
      missed: {
        takes: "MODE",
        summary: "missed runs to catch up after an outage: one, none or all",
      },
      "start-at": { takes: "TIME", summary: "no run before this time (ISO 8601)" },
      "end-at": { takes: "TIME", summary: "no run after this time (ISO 8601)" },
      count: { takes: "N", summary: "end after this many jobs" },
      overlap: { takes: "MODE", summary: "allow, or skip a run while the last job is unfinished" },
      "skip-if-waiting": { summary: "skip a run while the last job has not started" },
      ...JOB_FLAGS,
    },
    examples: ["schedule create events digest --cron '0 3 * * *' --time-zone Europe/Berlin"],
    run: putSchedule,
  },
  {
    name: "schedule list",
    takes: "QUEUE",
    summary: "list schedules with their next runs",
    flags: GROUP,
    examples: ["schedule list events"],
    run: listSchedules,
  },
  {
    name: "schedule run",
    takes: "QUEUE NAME",
    summary: "add a schedule's job now and print its id; the next runs do not change",
    flags: GROUP,
    examples: ["schedule run events digest"],
    run: runSchedule,
  },
  {
    name: "schedule delete",
    takes: "QUEUE NAME",
    summary: "delete a schedule; jobs that it has added stay",
    examples: ["schedule delete events digest"],
    run: deleteSchedule,
  },
];
