// CreateTopics, DeleteTopics and creation on first use (spec/kafka.md §8). Rule: the control plane
// decides, with the caller's own permissions; the response waits until this broker has the result.

import { ErrorCode } from "@felix/kafka";
import type { Request, Response } from "@felix/kafka";
import { MAX_SHARDS } from "../core/mod.ts";
import { namesOf } from "../server/redirect.ts";
import { type Call, distinct, type Failure, failure, REPEATED } from "./call.ts";
import { parseConfigs, replicationFactorOf } from "./configs.ts";
import type { NewTopic, Outcome } from "./topic_admin.ts";
import { streamOf } from "./topic_streams.ts";
import { asMissing, topicId, topicNames, topicRefusal, UNKNOWN_ID } from "./topics.ts";

type Wanted = Request<"CreateTopics">["topics"][number];

const POLL_MS = 20;
const CONCURRENT_CREATIONS = 50;
const FIRST_USE = { maxTopics: 16, waitMs: 5000 };
const DEFAULT = -1;
const NO_ID = new Uint8Array(16);

const ERRORS: Readonly<Record<Exclude<Outcome["kind"], "done">, number>> = {
  exists: ErrorCode.TOPIC_ALREADY_EXISTS,
  missing: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  forbidden: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  invalid: ErrorCode.INVALID_REQUEST,
  unavailable: ErrorCode.REQUEST_TIMED_OUT,
  unsupported: ErrorCode.POLICY_VIOLATION,
};

/** Creates topics, and waits until their partitions have leaders. */
export async function createTopics(
  request: Request<"CreateTopics">,
  call: Call,
): Promise<Response<"CreateTopics">> {
  const { kafka: { broker, topicAdmin }, caller } = call;
  const deadlineMs = broker.nowMs() + request.timeoutMs;
  const plans: (NewTopic | Failure)[] = [];
  const named = distinct(request.topics, ({ name }) => name);
  for (let from = 0; from < named.length; from += CONCURRENT_CREATIONS) {
    const part = named.slice(from, from + CONCURRENT_CREATIONS);
    const creations = part.map(async ([wanted, isRepeated]) => {
      const plan = isRepeated ? REPEATED : planOf(wanted, call);
      if ("errorCode" in plan || request.validateOnly) return plan;
      return failureOf(await topicAdmin.create(caller.adminToken, plan), call) ?? plan;
    });
    plans.push(...await Promise.all(creations));
  }
  const topics = [];
  for (const [at, plan] of plans.entries()) {
    const [{ name }] = named[at]!;
    if ("errorCode" in plan) {
      topics.push({ name, ...plan });
      continue;
    }
    const isLate = !request.validateOnly && request.timeoutMs > 0 &&
      !await waitUntil(() => isLed(name, call), deadlineMs, call);
    const stream = streamOf(broker, caller, name);
    topics.push({
      name,
      errorMessage: null,
      numPartitions: plan.shards,
      replicationFactor: stream ? replicationFactorOf(stream, call) : plan.replicationFactor ?? 1,
      ...stream && { topicId: topicId(stream) },
      ...isLate && failure(ErrorCode.REQUEST_TIMED_OUT, "the topic exists, but has no leaders yet"),
    });
  }
  return { topics };
}

/** Deletes topics, and waits until this broker no longer has them. */
export async function deleteTopics(
  request: Request<"DeleteTopics">,
  call: Call,
): Promise<Response<"DeleteTopics">> {
  const { kafka: { broker, topicAdmin }, caller } = call;
  const { tenant, namespace, adminToken } = caller;
  const deadlineMs = broker.nowMs() + request.timeoutMs;
  const nameOf = topicNames(call);
  const remove = async (name: string | undefined): Promise<Failure | null> => {
    if (name === undefined) return UNKNOWN_ID;
    const stream = broker.catalog.streams.find(tenant, namespace, name);
    const refusal = topicRefusal(caller, "stream.manage", name);
    if (refusal !== null) return asMissing(refusal);
    if (stream?.definition.durable === false) return failure(ERRORS.missing, "it is not durable");
    const outcome = await topicAdmin.delete(adminToken, { tenant, namespace, name });
    if (outcome.kind !== "done") return failureOf(outcome, call);
    await waitUntil(() => !stream?.active, deadlineMs, call);
    if (broker.cluster === null) await call.kafka.coordinator.forgetTopic(caller, name);
    return null;
  };
  const responses = [];
  const wanted = [
    ...request.topicNames.map((name) => ({ name, topicId: NO_ID })),
    ...request.topics,
  ];
  for (const [each, isRepeated] of distinct(wanted, (it) => `${it.topicId.toHex()} ${it.name}`)) {
    const name = each.name ?? nameOf(each.topicId);
    const stream = name === undefined ? undefined : streamOf(broker, caller, name);
    const refusal = isRepeated ? REPEATED : await remove(name);
    const id = refusal === null && stream ? topicId(stream) : each.topicId;
    responses.push({ name: name ?? null, topicId: id, ...refusal });
  }
  return { responses };
}

/** Creates the missing topics that the caller may create, and returns their names. */
export async function createOnFirstUse(names: Set<string>, call: Call): Promise<Set<string>> {
  const { kafka: { broker, topicAdmin }, caller } = call;
  const deadlineMs = broker.nowMs() + FIRST_USE.waitMs;
  const defaults = {
    numPartitions: DEFAULT,
    replicationFactor: DEFAULT,
    assignments: [],
    configs: [],
  };
  const plans = [...names].map((name) => planOf({ name, ...defaults }, call))
    .filter((plan): plan is NewTopic => !("errorCode" in plan)).slice(0, FIRST_USE.maxTopics);
  const created = new Set<string>();
  for (const plan of plans) {
    const { kind } = await topicAdmin.create(caller.adminToken, plan);
    if (kind === "done" || kind === "exists") created.add(plan.name);
    if (broker.nowMs() > deadlineMs) break;
  }
  await waitUntil(() => [...created].every((name) => isLed(name, call)), deadlineMs, call);
  return created;
}

function planOf(wanted: Wanted, { kafka: { broker }, caller }: Call): NewTopic | Failure {
  const { name, numPartitions, replicationFactor, assignments } = wanted;
  const { tenant, namespace } = caller;
  const refusal = topicRefusal(caller, "stream.create", name);
  if (refusal !== null) return refusal;
  if (broker.catalog.streams.find(tenant, namespace, name) !== undefined) {
    return failure(ErrorCode.TOPIC_ALREADY_EXISTS, `topic ${name} exists`);
  }
  if (assignments.length > 0) {
    const message = "the cluster places replicas itself: give a partition count instead";
    return failure(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
  }
  const shards = numPartitions === DEFAULT
    ? broker.settings.kafka.defaultPartitions
    : numPartitions;
  if (shards < 1 || shards > MAX_SHARDS) {
    return failure(ErrorCode.INVALID_PARTITIONS, `a topic has 1 to ${MAX_SHARDS} partitions`);
  }
  const isDefault = replicationFactor === DEFAULT;
  const count = broker.cluster?.kafkaBrokers?.().length ?? 1;
  if (!isDefault && (replicationFactor < 1 || replicationFactor > count)) {
    const message = `the replication factor must be 1 to ${count}, the number of brokers`;
    return failure(ErrorCode.INVALID_REPLICATION_FACTOR, message);
  }
  const configs = parseConfigs(wanted.configs, isDefault ? Math.min(3, count) : replicationFactor);
  if ("errorCode" in configs) return configs;
  const replicas = isDefault ? null : replicationFactor;
  return { tenant, namespace, name, shards, replicationFactor: replicas, ...configs };
}

/** The failure of a change to a topic; `null` if it was made. */
export function failureOf({ kind, message }: Outcome, { caller }: Call): Failure | null {
  if (kind === "done") return null;
  const needsCredential = kind === "forbidden" && typeof caller.adminToken === "string";
  const hint = "; to manage topics, use a credential as the password instead of a token";
  return failure(ERRORS[kind], needsCredential ? message + hint : message);
}

function isLed(name: string, { kafka: { broker, brokers }, caller, link }: Call): boolean {
  const list = brokers.list(link.localHost);
  const shards = streamOf(broker, caller, name)?.shards;
  return shards?.every((shard) => list.placementOf(namesOf(shard)).leader !== undefined) ?? false;
}

/** Polls until `isDone`; resolves to `false` at the deadline, or when the connection ends. */
export async function waitUntil(
  isDone: () => boolean,
  deadlineMs: number,
  { kafka: { broker }, link: { waits } }: Call,
): Promise<boolean> {
  while (!isDone()) {
    if (waits.isEnding || broker.nowMs() >= deadlineMs) return false;
    await waits.wait(POLL_MS);
  }
  return true;
}
