// `felix job`: add, inspect, cancel, retry and promote jobs, and send them values. Data and results
// are printed as stored, so the commands also work on queues with another codec than JSON.

import { FelixError, NotFoundError } from "@felix/client";
import type {
  CallOptions,
  FelixClient,
  JobCall,
  JobFields,
  JobInfo,
  JobOptions,
  JobState,
  QueueHandle,
  StepFailure,
} from "@felix/client";
import { fromJson, fromUtf8, JOB_STATES } from "@felix/client/internal";
import { YES } from "../arguments.ts";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { type FlagTable, usageError } from "../flags.ts";
import { parseZonedTime } from "../times.ts";
import { asText, whole } from "../streams/input.ts";
import { bytesMember, printable, table } from "../output/text.ts";
import { visible } from "../output/visible_text.ts";

/** A queue whose data and results are bytes. */
export type RawQueue = QueueHandle<Uint8Array, Uint8Array | undefined>;
type RawJob = JobInfo<Uint8Array, Uint8Array | undefined>;

/** The `--group` flag, which every queue command accepts. */
export const GROUP: FlagTable = {
  group: { takes: "NAME", summary: "the queue's consumer group; default `workers`" },
};

/** The flags that `jobData` and `jobFields` read. */
export const JOB_FLAGS: FlagTable = {
  "job-name": { takes: "NAME", summary: "the kind of job, for the handler and the console" },
  key: { takes: "KEY", summary: "jobs with one key share a shard and `--key-concurrency`" },
  priority: { takes: "INTEGER", summary: "higher runs first; default 0; with --key, 0 to 7" },
  attempts: { takes: "N", summary: "deliveries before a job becomes a dead letter" },
  "expires-in-ms": {
    takes: "MS",
    summary: "cancel a job that has been due this long instead of starting it",
  },
  raw: { summary: "accept data that is not JSON" },
  ...GROUP,
};

const DEFAULT_LISTED = 100;
const PREVIEW_BYTES = 60;
const BYTES = { encode: (data: unknown) => data as Uint8Array, decode: (data: Uint8Array) => data };

/** The queue that the first argument names. */
export function queueOf(client: FelixClient, call: Call): RawQueue {
  return client.queue(call.args[0]!, { codec: BYTES, group: groupOf(call) });
}

export function groupOf({ flags }: Call): string {
  return flags.text("group") ?? "workers";
}

/** Returns a job's data: `text`, or all of stdin. @throws {InvalidArgumentError} it is not JSON */
export async function jobData(call: Call, text: string | undefined): Promise<Uint8Array> {
  const read = () => {
    const input = call.host.read(undefined);
    return whole(call.flags.has("raw") ? input : asText(input, ", or add --raw"));
  };
  const data = text === undefined ? await read() : new TextEncoder().encode(text);
  try {
    if (!call.flags.has("raw") && data.length > 0) fromJson(data);
  } catch (error) {
    usageError(
      `DATA is not JSON, which workers expect: write '{"to":"ada"}', or add --raw. ` +
        (error as Error).message,
    );
  }
  return data;
}

/** Reads a job's name, key, priority, attempts and expiry from the flags. */
export function jobFields({ flags }: Call): JobFields {
  const priority = flags.integer("priority");
  const attempts = flags.count("attempts");
  const expiresInMs = flags.count("expires-in-ms");
  return { name: flags.text("job-name"), key: flags.text("key"), priority, attempts, expiresInMs };
}

/** The start of a payload, for a table. */
export function preview(data: Uint8Array | undefined): string {
  if (data === undefined) return "-";
  return fromUtf8(data.subarray(0, PREVIEW_BYTES)) + (data.length > PREVIEW_BYTES ? "…" : "");
}

function objectOf(job: RawJob) {
  const { id, state, key, priority, attempts, dueAt, error, errors = [], data, result } = job;
  return {
    id,
    ref: job.ref ?? null,
    former_id: job.formerId ?? null,
    name: job.name ?? null,
    state,
    key: key ?? null,
    parent: job.parent ?? null,
    priority,
    attempts,
    due_at: dueAt?.toISOString() ?? null,
    waits_for: job.waitsFor ?? null,
    added_at: job.addedAt?.toISOString() ?? null,
    started_at: job.startedAt?.toISOString() ?? null,
    finished_at: job.finishedAt?.toISOString() ?? null,
    error: error ?? null,
    errors: errors.map((failure) => ({ ...failure, at: failure.at.toISOString() })),
    result_error: job.resultError ?? null,
    ...data && bytesMember("data", data),
    ...result && bytesMember("result", result),
  };
}

/** A time flag's value. @throws {InvalidArgumentError} it is not a time with a zone */
export function timeFlag({ flags }: Call, name: string): number | undefined {
  const time = flags.text(name);
  if (time === undefined) return undefined;
  const ms = parseZonedTime(time);
  if (Number.isNaN(ms)) {
    usageError(`--${name} takes a valid time with a zone, such as 2030-01-31T09:00Z`);
  }
  return ms;
}

/** A call with its members in snake case, and its result or value as other payloads are. */
function callObject(call: JobCall | StepFailure): object {
  return Object.assign(
    {},
    ...Object.entries(call).map(([name, value]) =>
      value instanceof Uint8Array
        ? bytesMember(name, value)
        : name === "failures"
        ? { failures: (value as readonly StepFailure[]).map(callObject) }
        : { [name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)]: value }
    ),
  );
}

function outcomeOf(call: JobCall): string {
  switch (call.kind) {
    case "step":
      return preview(call.result as Uint8Array | undefined);
    case "failed":
      return call.retryAt ? `runs again at ${call.retryAt.toISOString()}` : "no result";
    case "sleep":
      return `until ${call.until.toISOString()}`;
    case "wait":
      if (call.endedAt === undefined) {
        return call.until ? `no value; times out at ${call.until.toISOString()}` : "no value";
      }
      return call.timedOut ? "timed out" : preview(call.value as Uint8Array | undefined);
    case "children": {
      const { count, namespace, queue, group, idPrefix, done } = call;
      const state = done ? "completed" : "awaited";
      return `${count} ${state} in ${namespace}/${queue} (${group}), ids ${idPrefix}N`;
    }
  }
}

function callDetail(call: JobCall): string {
  const { failures = [] } = call;
  if (failures.length === 0) return outcomeOf(call);
  const times = failures.length === 1 ? "once" : `${failures.length} times, last`;
  return `${outcomeOf(call)}; failed ${times} with ${failures.at(-1)!.message}`;
}

function unknownJob(call: Call, id: string): NotFoundError {
  return new NotFoundError({ message: `no job ${id} in ${call.args[0]}`, operation: "job" });
}

async function add(call: Call): Promise<void> {
  const { flags } = call;
  const delayMs = flags.count("delay-ms");
  const at = timeFlag(call, "at");
  const overlap = flags.text("overlap") as JobOptions["overlap"];
  const options = { ...jobFields(call), id: flags.text("id"), delayMs, at, overlap };
  const data = await jobData(call, call.args[1]);
  await using client = await call.connect();
  const { id, duplicate } = await queueOf(client, call).add(data, options);
  call.printLine({ id, duplicate }, id, ...duplicate ? ["(exists; nothing was added)"] : []);
}

async function list(call: Call): Promise<void> {
  const state = call.flags.text("state") as JobState | undefined;
  if (state !== undefined && !JOB_STATES.includes(state)) {
    usageError(`--state takes one of ${JOB_STATES.join(", ")}`);
  }
  const max = call.flags.count("max") ?? DEFAULT_LISTED;
  const key = call.flags.text("key");
  const options = { newestFirst: call.flags.has("newest"), ...key !== undefined && { key } };
  const unfinished = ["active", "retrying", "dead", "waiting", "parked", "delayed"] as const;
  await using client = await call.connect();
  const jobs: RawJob[] = [];
  for (const each of state === undefined ? unfinished : [state]) {
    if (jobs.length > max) break;
    for await (const job of queueOf(client, call).jobs(each, options)) {
      if (jobs.push(job) > max) break;
    }
  }
  const more = jobs.splice(max).length > 0;
  const rows = jobs.map((
    { id, state, key = "-", attempts, dueAt, data },
  ) => [id, state, key, `${attempts}`, dueAt?.toISOString() ?? "-", preview(data)]);
  const text = table(["ID", "STATE", "KEY", "ATTEMPTS", "DUE", "DATA"], rows);
  call.print({ jobs: jobs.map(objectOf), more }, text + (more ? "(more: raise --max)\n" : ""));
}

async function show(call: Call): Promise<void> {
  await using client = await call.connect();
  const job = await queueOf(client, call).job(call.args[1]!).info({ steps: true });
  if (job === null) throw unknownJob(call, call.args[1]!);
  const { data, result, parent, progress = null, logs = [], steps = [], calls = [], ...facts } =
    job;
  const { errors, ...fields } = objectOf(facts);
  const lines = Object.entries({
    ...fields,
    parent: parent && `${parent.id} in ${parent.namespace}/${parent.queue} (${parent.group})`,
    progress: progress === null ? null : JSON.stringify(progress),
    data,
    result,
  }).map(([name, value]) => {
    if (value === null || value === undefined) return "";
    const text = value instanceof Uint8Array ? printable(value, true) : visible(`${value}`);
    return `${name.padEnd(14)}${text}\n`;
  });
  // Indent every line of a stack trace, so that none can be mistaken for a field.
  const failures = errors.map(({ attempt, at, stack }) =>
    `\nattempt ${attempt} failed at ${at}\n  ${visible(stack, "\n").replaceAll("\n", "\n  ")}\n`
  );
  const section = (head: string[], rows: string[][]) =>
    rows.length > 0 ? `\n${table(head, rows)}` : "";
  const sections = [
    section(
      ["STORED", "STEP", "KIND", "DETAIL"],
      calls.map((each) => [each.at.toISOString(), each.name, each.kind, callDetail(each)]),
    ),
    section(
      ["LOGGED", "ATTEMPT", "TEXT"],
      logs.map(({ at, attempt, text }) => [at.toISOString(), `${attempt}`, text]),
    ),
  ];
  call.print(
    {
      ...objectOf(job),
      progress,
      steps: steps.map(callObject),
      calls: calls.map(callObject),
      logs,
    },
    [...lines, ...sections, ...failures].join(""),
  );
}

async function result(call: Call): Promise<void> {
  const id = call.args[1]!;
  const timeoutMs = call.flags.count("wait-ms");
  await using client = await call.connect();
  const value = await queueOf(client, call).job(id).result(timeoutMs ? { timeoutMs } : {});
  call.printRecord({ id }, "result", value ?? new Uint8Array(), null);
}

async function send(call: Call): Promise<void> {
  const id = call.args[1]!;
  const name = call.args[2]!;
  const value = await jobData(call, call.args[3]);
  await using client = await call.connect();
  const outcome = await queueOf(client, call).job(id).send(name, value);
  call.printLine({ id, name, outcome }, outcome);
}

async function change(
  call: Call,
  verb: "cancel" | "retry" | "promote",
  done: string,
): Promise<void> {
  await using client = await call.connect();
  for (const id of call.args.slice(1)) {
    const job = queueOf(client, call).job(id);
    const options = verb === "retry"
      ? { rerun: call.flags.all("rerun") }
      : { ...call.flags.has("force") && { force: true } };
    if (!await job[verb](options as CallOptions)) {
      const info = await job.info();
      if (info === null) throw unknownJob(call, id);
      const hint = verb === "cancel" && info.state === "active" ? " without --force" : "";
      const message = `job ${id} is ${info.state}, so it cannot be ${done}${hint}`;
      throw new FelixError("invalid_request", { message, operation: `job.${verb}` });
    }
    call.printLine({ id, done }, `${done} ${id}`);
  }
}

async function cancel(call: Call): Promise<void> {
  const key = call.flags.text("key");
  const hasIds = call.args.length > 1;
  if (hasIds === (key !== undefined)) usageError("name jobs, or give --key");
  if (key === undefined) return await change(call, "cancel", "cancelled");
  await call.confirmInNamespace(
    `Cancel all jobs of ${call.args[0]} with the key ${visible(key)}? They will never run.`,
  );
  await using client = await call.connect();
  const cancelled = await queueOf(client, call).cancelAll({ key, force: call.flags.has("force") });
  call.printLine({ cancelled }, `cancelled ${cancelled}`);
}

async function retry(call: Call): Promise<void> {
  if (call.flags.has("all") === call.args.length > 1) usageError("name jobs, or give --all");
  if (!call.flags.has("all")) return await change(call, "retry", "retried");
  if (call.flags.has("rerun")) usageError("--rerun needs named jobs, not --all");
  await using client = await call.connect();
  const retried = await queueOf(client, call).retryDead();
  call.printLine({ retried }, `retried ${retried}`);
}

export const JOB_COMMANDS: readonly Command[] = [
  {
    name: "job create",
    takes: "QUEUE [DATA]",
    summary: "add DATA, or all of stdin, as a job and print its id",
    flags: {
      id: { takes: "ID", summary: "add nothing if this id is taken" },
      "delay-ms": { takes: "MS", summary: "run no earlier than this long from now" },
      at: { takes: "TIME", summary: "run no earlier than this time (ISO 8601)" },
      overlap: {
        takes: "MODE",
        summary: "wait: replace the id's delayed job, and run after its unfinished one",
      },
      ...JOB_FLAGS,
    },
    examples: [`job create events '{"to":"ada"}' --id welcome-ada --delay-ms 60000`],
    run: add,
  },
  {
    name: "job list",
    takes: "QUEUE",
    summary: "list unfinished and dead jobs, or those in one state",
    flags: {
      state: { takes: "STATE", summary: "for example delayed, parked, dead or completed" },
      key: { takes: "KEY", summary: "only the jobs with this key" },
      newest: { summary: "start at the newest job of each state" },
      max: { takes: "N", summary: `maximum number of jobs; default ${DEFAULT_LISTED}` },
      ...GROUP,
    },
    examples: [
      "job list events",
      "job list events --state dead --json",
      "job list events --key ada",
      "job list events --state completed --newest",
    ],
    run: list,
  },
  {
    name: "job show",
    takes: "QUEUE ID",
    summary: "show a job with its data, times, result, progress, steps, waits, log and errors",
    flags: GROUP,
    examples: ["job show events welcome-ada"],
    run: show,
  },
  {
    name: "job result",
    takes: "QUEUE ID",
    summary: "wait for a job to finish, and print its result",
    flags: { "wait-ms": { takes: "MS", summary: "give up after this time" }, ...GROUP },
    examples: ["job result events welcome-ada --wait-ms 30000"],
    run: result,
  },
  {
    name: "job send",
    takes: "QUEUE ID NAME [DATA]",
    summary: "send DATA, or all of stdin, to a job's `waitFor`; print stored, duplicate or late",
    flags: { raw: JOB_FLAGS["raw"]!, ...GROUP },
    examples: [`job send events welcome-ada approval '{"ok":true}'`],
    run: send,
  },
  {
    name: "job cancel",
    takes: "QUEUE [ID...]",
    summary: "cancel delayed, waiting, retrying, parked or dead jobs, and their children",
    flags: {
      key: { takes: "KEY", summary: "all jobs with this key, in place of ids" },
      force: { summary: "also cancel active jobs, and abort their handlers" },
      ...GROUP,
      ...YES,
    },
    examples: [
      "job cancel events welcome-ada",
      "job cancel events welcome-ada --force",
      "job cancel events --key ada --force --yes",
    ],
    run: cancel,
  },
  {
    name: "job retry",
    takes: "QUEUE [ID...]",
    summary: "give dead jobs all their attempts again",
    flags: {
      all: { summary: "every dead job" },
      rerun: { takes: "NAME", summary: "forget this step, call or value first; may be repeated" },
      ...GROUP,
    },
    examples: ["job retry events welcome-ada", "job retry events --all"],
    run: retry,
  },
  {
    name: "job promote",
    takes: "QUEUE ID...",
    summary: "make delayed or retrying jobs due now",
    flags: GROUP,
    examples: ["job promote events welcome-ada"],
    run: (call) => change(call, "promote", "promoted"),
  },
];
