// Adds the jobs of a `FlowProducer` call (spec/jobs.md §11). Rules: every job is checked before any
// is sent, and the first write holds them all, so that a worker can add what a producer left out.

import type { JobContent, JobEntry } from "@felix/wire";
import { toBytes } from "../../internal/bytes.ts";
import { JOB_OPTIONS } from "../../jobs/queue_settings.ts";
import { check, type FreeId, jobContent, plainPlan, TAKEN_MS } from "./adds.ts";
import { type NewJob, noLateChildren, unsupported } from "./bullmq_types.ts";
import { keyOf, lookUp, markOf, NEVER_MS, payloadOf } from "./flow_format.ts";
import type { FlowJob, Member, QueueOf } from "./flow_format.ts";
import { felixId, headerOf, parentKeyOf, stateOf } from "./job_format.ts";
import { mapBounded } from "./shared_queue.ts";

const OPERATION = "queue.add";
/** Leaves room in a job for the outcomes of its children. */
const MAX_BYTES = 7_000_000;
/** A parent with more children than this takes long to write. */
const MANY = 50;
const CATCH = "catch the error in the child, and return it as a result";
/** The options that a job of a flow must not have, and what to do instead. */
const REFUSED = {
  continueParentOnFailure: CATCH,
  ignoreDependencyOnFailure: CATCH,
  removeDependencyOnFailure: CATCH,
  deduplication: "give every job a `jobId`",
  repeat: "add the flow from a scheduler's job",
};

/** A job of a flow, as BullMQ passes it. A parent comes before its children. */
export interface FlowEntry {
  readonly jobData: NewJob;
  readonly jobId: string;
  readonly prefix?: string | undefined;
  readonly queueName: string;
}

interface Node {
  readonly member: Member;
  readonly job: NewJob;
  /** The last job that had its id. */
  readonly last: JobEntry | undefined;
}

/** Stores the first parent and the other jobs; resolves to that parent, if the call has one. */
export async function addFlows(
  queueOf: QueueOf,
  entries: readonly FlowEntry[],
  freeId: FreeId,
): Promise<FlowJob | undefined> {
  checkEntries(entries);
  for (const queue of new Set(entries.map((each) => queueIn(queueOf, memberIn(each))))) {
    if (!await queue.hasOptions()) {
      unsupported("flows on these brokers", `they need ${JOB_OPTIONS}`);
    }
  }
  const nodes = newNodes(await mapBounded(entries, (entry) => nodeOf(queueOf, entry)));
  const [first, others] = jobsOf(nodes);
  await mapBounded(others, (job) => contentOf(queueOf, job));
  if (first && toBytes(first.payload, OPERATION).length > MAX_BYTES) {
    unsupported("flows of more than 7 MB in one call", "store the data elsewhere");
  }
  await mapBounded(
    nodes.filter(({ last }) => last?.offset !== undefined),
    ({ member, last }) => freeId(queueIn(queueOf, member), last!),
  );
  if (first && !await send(queueOf, [first])) {
    // Another call has just added this parent. Its jobs are these only if all ids were given.
    const roots = nodes.filter(({ job }) => !job.opts.parent);
    if (roots.length > 1 || nodes.some(({ job }) => !job.opts.jobId)) noSharing(first);
    return undefined;
  }
  await send(queueOf, others);
  return first;
}

/** Adds those of `jobs` that their producer has not. */
export async function addMissing(queueOf: QueueOf, jobs: readonly FlowJob[]): Promise<void> {
  const isAdded = await mapBounded(jobs, async (job) => await lookUp(queueOf, job) !== undefined);
  await send(queueOf, jobs.filter((_, at) => !isAdded[at]));
}

function checkEntries(entries: readonly FlowEntry[]): void {
  const keys = new Set<string>();
  for (const entry of entries) {
    const { jobData: job, jobData: { opts }, jobId } = entry;
    for (const [name, instead] of Object.entries(REFUSED)) {
      if (opts[name as keyof typeof opts]) unsupported(`${name} in a flow`, instead);
    }
    check({ job, jobId });
    if (`${entry.queueName}${jobId}`.includes(":")) {
      unsupported("a colon in the jobId or queueName of a flow", "use another character");
    }
    if (opts.parent && !keys.has(parentKeyOf(opts)!)) noLateChildren();
    if (keys.size === keys.add(keyOf(memberIn(entry))).size) noSharing(memberIn(entry));
  }
}

async function nodeOf(queueOf: QueueOf, entry: FlowEntry): Promise<Node> {
  const member = memberIn(entry);
  const job = entry.jobData;
  const last = job.opts.jobId ? await lookUp(queueOf, member) : undefined;
  return { member: { ...member, former: last && markOf(last) }, job, last };
}

/** Leaves out the flows that exist, and refuses one that exists in part. */
function newNodes(nodes: readonly Node[]): Node[] {
  const byKey = new Map(nodes.map((node) => [keyOf(node.member), node]));
  const exists = ({ last }: Node) => stateOf(last) !== "unknown";
  for (const node of nodes) {
    const key = parentKeyOf(node.job.opts);
    const parent = byKey.get(key!);
    if (parent === undefined) continue;
    if (exists(parent) !== exists(node)) noSharing((exists(node) ? node : parent).member);
    if (exists(node) && parentKeyOf(headerOf(node.last!.block).opts) !== key) {
      noSharing(node.member);
    }
  }
  return nodes.filter((node) => !exists(node));
}

/** The first parent, whose payload has the other jobs, and those. */
function jobsOf(nodes: readonly Node[]): [FlowJob | undefined, FlowJob[]] {
  const flow = crypto.randomUUID();
  const families = groupBy(nodes, ({ job }) => parentKeyOf(job.opts));
  const jobOf = ({ member, job }: Node, unadded?: FlowJob[]): FlowJob => {
    const children = families.get(keyOf(member))
      ?.map(({ member, job }) => ({ ...member, failsParent: job.opts.failParentOnFailure }));
    const siblings = job.opts.parent ? families.get(parentKeyOf(job.opts))!.length : 0;
    const role = { waits: children && true, isOneOfMany: siblings > MANY || undefined };
    const header = { ...plainPlan(job).header, id: member.id, flow, ...role };
    const payload = children ? payloadOf(job.data, { children, unadded }) : job.data;
    return { ...member, header, payload };
  };
  const first = nodes.find(({ member }) => families.has(keyOf(member)));
  const others = nodes.filter((node) => node !== first).map((node) => jobOf(node));
  return [first && jobOf(first, others), others];
}

/** Adds the parents before any job that can run; resolves to whether all jobs were new. */
async function send(queueOf: QueueOf, jobs: readonly FlowJob[]): Promise<boolean> {
  let areNew = true;
  for (const waits of [true, undefined]) {
    const due = jobs.filter(({ header }) => header.waits === waits);
    await mapBounded([...groupBy(due, (job) => queueIn(queueOf, job))], async ([queue, own]) => {
      const adds = await mapBounded(own, (job) => contentOf(queueOf, job));
      const placed = await queue.recreating(({ jobs, scope }) =>
        jobs.add(scope, adds.map((job) => ({ job, to: 0 })), OPERATION, queue.call)
      );
      if (placed.some(({ receipt }) => receipt.duplicate)) areNew = false;
    });
  }
  return areNew;
}

async function contentOf(queueOf: QueueOf, job: FlowJob): Promise<JobContent> {
  const queue = queueIn(queueOf, job);
  const { header, header: { timestamp = 0 }, payload } = job;
  const due = header.waits
    ? { at: NEVER_MS + timestamp }
    : plainPlan({ ...header, timestamp, data: payload }).options;
  const options = { ...due, id: await felixId(job.id), dedupeMs: TAKEN_MS };
  return jobContent(queue, await queue.link(), payload, header, options);
}

function memberIn({ prefix = "bull", queueName, jobId }: FlowEntry): Member {
  return { prefix, queue: queueName, id: String(jobId) };
}

function queueIn(queueOf: QueueOf, { queue, prefix }: Member): ReturnType<QueueOf> {
  return queueOf(queue, prefix);
}

/** `Map.groupBy`, which Node 20 lacks. */
function groupBy<Item, Key>(items: readonly Item[], by: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const key = by(item);
    if (groups.has(key)) groups.get(key)!.push(item);
    else groups.set(key, [item]);
  }
  return groups;
}

function noSharing({ id }: Member): never {
  unsupported(
    `joining a flow to the job with the jobId ${id}`,
    "use another id, or remove the job",
  );
}
