// AlterConfigs and IncrementalAlterConfigs (spec/kafka.md §8). Rule: as for a new topic, the
// control plane decides with the caller's permissions, and the response waits for this broker.

import { ErrorCode } from "@felix/kafka";
import type { Request, Response } from "@felix/kafka";
import { kafkaSettingsOf, retentionPolicy } from "../catalog/catalog_file.ts";
import { type Call, distinct, type Failure, failure, REPEATED } from "./call.ts";
import { ownConfigs, parseConfigs, replicationFactorOf, RESOURCE } from "./configs.ts";
import { DEFAULTS, isList, itemsOf } from "./topic_configs.ts";
import { failureOf, waitUntil } from "./topic_requests.ts";
import { policyOf } from "./topic_streams.ts";
import { findTopic } from "./topics.ts";

type Resource = Request<"IncrementalAlterConfigs">["resources"][number];
type Change = Resource["configs"][number];

const OPERATION = { set: 0, delete: 1, append: 2, subtract: 3 } as const;
/** The longest wait for this broker to receive the changes of one request. */
const APPLY_MS = 5000;

/** Handles AlterConfigs, which resets every config that it does not name. */
export function alterConfigs(
  request: Request<"AlterConfigs">,
  call: Call,
): Promise<Response<"AlterConfigs">> {
  const resources = request.resources.map(({ configs, ...resource }) => {
    const named = new Set(configs.map(({ name }) => name));
    const changes = [
      ...configs.map((each) => ({ ...each, configOperation: OPERATION.set })),
      ...Object.keys(DEFAULTS).filter((name) => !named.has(name))
        .map((name) => ({ name, value: null, configOperation: OPERATION.delete })),
    ];
    return { ...resource, configs: changes };
  });
  return incrementalAlterConfigs({ ...request, resources }, call);
}

/** Handles IncrementalAlterConfigs. Only topics can be configured. */
export async function incrementalAlterConfigs(
  { resources, validateOnly }: Request<"IncrementalAlterConfigs">,
  call: Call,
): Promise<Response<"IncrementalAlterConfigs">> {
  const responses = [];
  const awaited: (() => boolean)[] = [];
  const keyOf = ({ resourceType, resourceName }: Resource) => `${resourceType} ${resourceName}`;
  for (const [resource, isRepeated] of distinct(resources, keyOf)) {
    const { resourceType, resourceName } = resource;
    const result = isRepeated ? REPEATED : await alter(resource, validateOnly, call);
    if (typeof result === "function") awaited.push(result);
    responses.push({ resourceType, resourceName, ...typeof result === "object" && result });
  }
  const deadlineMs = call.kafka.broker.nowMs() + APPLY_MS;
  await waitUntil(() => awaited.every((isApplied) => isApplied()), deadlineMs, call);
  return { responses };
}

/** Changes a topic. Resolves to a function that tells whether this broker has the change. */
async function alter(
  { resourceType, resourceName: name, configs }: Resource,
  validateOnly: boolean,
  call: Call,
): Promise<Failure | (() => boolean)> {
  const { kafka: { broker, topicAdmin }, caller: { tenant, namespace, adminToken } } = call;
  if (resourceType !== RESOURCE.topic) {
    const message = "only topics can be configured; a broker has its FELIX_ settings";
    return failure(ErrorCode.INVALID_REQUEST, message);
  }
  if (new Set(configs.map((each) => each.name)).size < configs.length) return REPEATED;
  const topic = findTopic(call, "stream.manage", name);
  if ("errorCode" in topic) return topic;
  const policy = policyOf(broker, topic);
  const own = ownConfigs(policy);
  const values = [];
  for (const change of configs) {
    const value = valueAfter(change, own[change.name] ?? DEFAULTS[change.name] ?? "");
    if (typeof value === "object" && value !== null) return value;
    values.push({ name: change.name, value });
  }
  const settings = parseConfigs(values, replicationFactorOf(topic, call), own);
  if ("errorCode" in settings) return settings;
  if (settings.isCompact !== policy.isCompact) {
    const message = "whether cleanup.policy has delete is fixed at creation: create a new topic";
    return failure(ErrorCode.INVALID_CONFIG, message);
  }
  if (validateOnly) return () => true;
  const outcome = await topicAdmin.update(adminToken, { tenant, namespace, name }, settings);
  return failureOf(outcome, call) ?? (() => {
    const stream = outcome.stream!;
    const ownRetention = retentionPolicy(stream.retention);
    const wanted = ownConfigs({ ...policy, ownRetention, kafka: kafkaSettingsOf(stream) ?? {} });
    const applied = ownConfigs(policyOf(broker, topic));
    // Another request may have changed the other configs since.
    return configs.every(({ name }) => applied[name] === wanted[name]);
  });
}

/** A config's value after a change; `null`: its default. */
function valueAfter(
  { name, configOperation: operation, value }: Change,
  before: string,
): string | null | Failure {
  if (operation === OPERATION.delete) return null;
  if (value === null || operation < OPERATION.set || operation > OPERATION.subtract) {
    return failure(ErrorCode.INVALID_REQUEST, "a change needs a known operation and a value");
  }
  if (operation === OPERATION.set) return value;
  if (!isList(name)) {
    return failure(ErrorCode.INVALID_CONFIG, "only a list can be appended to or subtracted from");
  }
  const items = itemsOf(before);
  // As in Kafka, a list that was set with repeated items keeps them, and loses them one at a time.
  const counts = new Map<string, number>();
  for (const item of itemsOf(value)) counts.set(item, (counts.get(item) ?? 0) + 1);
  if (operation === OPERATION.append) {
    return [...items, ...new Set(counts.keys()).difference(new Set(items))].join();
  }
  return items.filter((item) => {
    const count = counts.get(item) ?? 0;
    counts.set(item, count - 1);
    return count <= 0;
  }).join();
}
