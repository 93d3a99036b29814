// Requests to consumer groups of one client stream (spec/wire.md §4.7), answered in the order in
// which they came. Rules: who may not see a group learns nothing of it; a poll whose client has
// gone claims nothing more.

import { StorageError } from "@felix/storage";
import {
  encodeMessage,
  FEATURE_GROUP_PUBLISHER,
  FEATURE_GROUP_SKIPPED,
  FEATURE_RECORD_TIMESTAMPS,
  GROUP_LIST,
  readGroupListRequest,
  WireError,
} from "@felix/wire";
import type {
  ExtensionMessage,
  GroupAckMessage,
  GroupDeadLetterMessage,
  GroupExtendMessage,
  GroupListRequest,
  GroupNackMessage,
  GroupPollMessage,
  Message,
} from "@felix/wire";
import { objectPath } from "../../auth/object_path.ts";
import { GroupRefused, isGroupName, UnkeptError } from "../../core/mod.ts";
import type { Group, ShardGroups, StreamShard } from "../../core/mod.ts";
import type { BrokerContext } from "../context.ts";
import { confirmed } from "../confirmed.ts";
import { encodeRedirect, namesOf, notServed } from "../elsewhere.ts";
import { recordMessage, withOrigins } from "./group_records.ts";
import { listGroups } from "./list_groups.ts";
import { LogIdentity } from "../log_identity.ts";
import { manageGroup } from "./manage_group.ts";
import type { ManageRequest } from "./manage_group.ts";
import { offers } from "../negotiation.ts";
import type { Peer } from "../negotiation.ts";
import type { OrderedAnswers } from "../ordered_answers.ts";
import type { Outbox } from "../outbox.ts";
import { errorMessage, REFUSAL, streamNotFound } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";
import { storageRefusal } from "../storage_refusal.ts";

/** A request to a consumer group. */
export type GroupRequest =
  | GroupPollMessage
  | GroupAckMessage
  | GroupNackMessage
  | GroupExtendMessage
  | GroupDeadLetterMessage
  | ManageRequest;

/** What each request is called in errors, and the permission that it needs. */
const REQUESTS: Readonly<
  Record<GroupRequest["type"], readonly [name: string, action: "group.consume" | "group.manage"]>
> = {
  group_poll: ["group poll", "group.consume"],
  group_ack: ["group ack", "group.consume"],
  group_nack: ["group nack", "group.consume"],
  group_extend: ["group extend", "group.consume"],
  group_dead_letter: ["group dead letter", "group.consume"],
  group_dead_letters: ["dead letters", "group.consume"],
  group_discard: ["group discard", "group.manage"],
  group_redrive: ["group redrive", "group.manage"],
  group_seek: ["group seek", "group.manage"],
  group_describe: ["group describe", "group.consume"],
  group_delete: ["group delete", "group.manage"],
};

/** What an owed answer counts. */
const ANSWER_BYTES = 256;
const MAX_CONSUMER_BYTES = 128;

const DONE = Promise.resolve();
const MOVING: Refusal = {
  code: "shard_unavailable",
  reason: "moving",
  message: "the shard is on its way to another broker",
};

type Refuse = (error: unknown) => void;

/** A group as one client sees it. */
interface Target {
  readonly namespace: string;
  readonly stream: string;
  readonly index: number;
  readonly group: string;
  /** What the client may do. */
  readonly "group.consume": boolean;
  readonly "group.manage": boolean;
  readonly shard: StreamShard | Refusal;
  /** Once they are open. */
  groups: ShardGroups | null;
}

/** Whether a message is a request to a consumer group. */
export function isGroupRequest(message: Message): message is GroupRequest {
  return message.type in REQUESTS;
}

/** Serves one client stream. */
export class GroupRequests {
  readonly #context: BrokerContext;
  readonly #peer: Peer;
  /** Number of the connection; newer ones have higher ones. */
  readonly #connection: number;
  readonly #outbox: Outbox;
  readonly #answers: OrderedAnswers;
  #last: Target | null = null;
  readonly #hurry = new AbortController();
  readonly #gone = new AbortController();

  constructor(
    context: BrokerContext,
    peer: Peer,
    connection: number,
    outbox: Outbox,
    answers: OrderedAnswers,
  ) {
    this.#context = context;
    this.#peer = peer;
    this.#connection = connection;
    this.#outbox = outbox;
    this.#answers = answers;
  }

  /** The client asks nothing more: what waits is answered as it stands. */
  hurry(): void {
    this.#hurry.abort();
  }

  /** The client will read no answer any more: nothing is claimed for it. */
  abandon(): void {
    this.#gone.abort();
    this.#hurry.abort();
  }

  /** Tells which groups a stream has. Answers whether the stream goes on. */
  list({ request_id, body }: ExtensionMessage): boolean {
    let request: GroupListRequest;
    try {
      request = readGroupListRequest(body);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      return this.#end({ code: "invalid_request", message: `malformed request: ${error.message}` });
    }
    if (request.tenant_id !== this.#peer.tenant) return this.#end(REFUSAL.tenantMismatch);
    const id = request_id === undefined ? {} : { request_id };
    this.#answers.add(
      ANSWER_BYTES,
      listGroups(this.#context, this.#peer, request),
      (groups) => this.#send({ type: "extension", name: GROUP_LIST, ...id, body: groups }),
      (error) => this.#error(this.#refusalOf("group list", error)),
    );
    return true;
  }

  /** Serves one request. Answers whether the stream goes on. */
  serve(request: GroupRequest): boolean {
    const [operation, action] = REQUESTS[request.type];
    if (request.tenant_id !== this.#peer.tenant) return this.#end(REFUSAL.tenantMismatch);
    const target = this.#targetOf(request);
    if (!target[action]) return this.#end(REFUSAL.forbidden);
    const refuse = (error: unknown) => this.#refuse(request, this.#refusalOf(operation, error));
    const { groups } = target;
    const isLate = request.type === "group_poll" && this.#context.draining();
    const shard = isLate ? REFUSAL.draining : inSameLog(request, target.shard);
    if ("code" in shard) {
      this.#answers.add(ANSWER_BYTES, DONE, () => this.#refuse(request, shard), refuse);
    } else if (groups === null || request.type !== "group_ack" || this.#holdOf(shard) !== null) {
      const answer = (outcome: Message | Refusal): void =>
        "type" in outcome ? this.#send(outcome) : this.#refuse(request, outcome);
      const begin = () => this.#begin(request, target, shard);
      this.#answers.add(ANSWER_BYTES, this.#holdOf(shard)?.then(begin) ?? begin(), answer, refuse);
    } else this.#ack(request, shard, groups.group(request.group), refuse);
    return true;
  }

  #holdOf(shard: StreamShard): Promise<void> | null {
    return this.#context.catalog.groups!.holdOf(shard);
  }

  #begin(request: GroupRequest, target: Target, shard: StreamShard): Promise<Message | Refusal> {
    if (!shard.active) return Promise.resolve(notServed(this.#context, namesOf(shard)));
    if (this.#holdOf(shard) !== null) return Promise.resolve(MOVING);
    const work = this.#run(request, target, shard);
    // A poll has asked for itself, before it gave anything out.
    return request.type === "group_poll" ? work : confirmed(shard, work);
  }

  /** Most requests are acks, many in a turn: each costs one promise. */
  #ack(
    { offset, request_id }: GroupAckMessage,
    shard: StreamShard,
    group: Group,
    refuse: Refuse,
  ): void {
    const answer = (): void => {
      this.#context.metrics.groups.settled.ack++;
      this.#send({ type: "cache_ok", request_id });
    };
    try {
      const done = confirmed(shard, group.ack(Number(offset)));
      this.#answers.add(ANSWER_BYTES, done, answer, refuse);
    } catch (error) {
      this.#answers.add(ANSWER_BYTES, DONE, () => refuse(error), refuse);
    }
  }

  /** Where a request goes: a client stream mostly stays with one group. */
  #targetOf(request: GroupRequest): Target {
    const { tenant_id, namespace, stream, shard: index, group } = request;
    const last = this.#last;
    const isSame = last?.group === group && last.stream === stream && last.index === index &&
      last.namespace === namespace && !("code" in last.shard) && last.shard.active;
    if (isSame) return last;
    const { grants } = this.#peer;
    const scope = objectPath(tenant_id, namespace, stream);
    return this.#last = {
      namespace,
      stream,
      index,
      group,
      "group.consume": grants.allowsGroup("group.consume", scope, group),
      "group.manage": grants.allowsGroup("group.manage", scope, group),
      shard: this.#shardOf(request),
      groups: null,
    };
  }

  #shardOf(request: GroupRequest): StreamShard | Refusal {
    const { tenant_id, namespace, stream: name, shard: index, group, type } = request;
    const stream = this.#context.catalog.streams.find(tenant_id, namespace, name);
    if (stream === undefined) return streamNotFound(tenant_id, namespace, name);
    const shard = stream.shards[index];
    if (shard === undefined) return REFUSAL.shardRange;
    const [operation] = REQUESTS[type];
    if (!stream.definition.durable) {
      const message =
        `${operation} not served: ${name} is in memory, and groups need a durable stream`;
      return { code: "internal", message, retry: "fatal" };
    }
    if (!isGroupName(group)) {
      const message = `${operation} not served: a group's name is not empty and has no U+001F`;
      return { code: "invalid_request", message };
    }
    return shard.active ? shard : notServed(this.#context, namesOf(shard));
  }

  async #run(request: GroupRequest, target: Target, shard: StreamShard): Promise<Message> {
    target.groups ??= await this.#context.catalog.groups!.of(shard);
    const group = target.groups.group(request.group);
    switch (request.type) {
      case "group_poll":
        return await this.#poll(request, shard, target.groups, group);
      case "group_ack":
      case "group_nack":
      case "group_extend":
      case "group_dead_letter":
        return await this.#settle(request, group);
      default:
        return await manageGroup(request, group);
    }
  }

  async #poll(
    request: GroupPollMessage,
    shard: StreamShard,
    groups: ShardGroups,
    group: Group,
  ): Promise<Message> {
    const { consumer, request_id } = request;
    if (consumer !== undefined && !isConsumerName(consumer)) {
      const message = `a consumer's name has 1 to ${MAX_CONSUMER_BYTES} bytes`;
      throw new GroupRefused("invalid_request", "fatal", message);
    }
    const { subject } = this.#peer.grants;
    const startedMs = this.#context.nowMs();
    const records = await group.poll({
      maxRecords: request.max_records,
      waitMs: Number(request.wait_ms),
      visibilityMs: Number(request.visibility_ms),
      holder: {
        connection: this.#connection,
        member: consumer === undefined ? null : JSON.stringify([subject, consumer]),
      },
      reclaim: request.reclaim,
      maxAttempts: request.max_attempts,
      hurry: this.#hurry.signal,
      gone: this.#gone.signal,
    });
    this.#context.metrics.groups.polls[records.length > 0 ? "records" : "empty"]++;
    const waitedMs = Math.floor(this.#context.nowMs() - startedMs);
    const claim = request.tell_claim && {
      log_id: LogIdentity.of(shard).id,
      visible_ms: BigInt(waitedMs + group.visibilityFor(Number(request.visibility_ms))),
    };
    const tellsSkipped = offers(this.#peer, FEATURE_GROUP_SKIPPED);
    const messages = records.map((record) => recordMessage(record, tellsSkipped));
    const tellsOrigins = offers(this.#peer, FEATURE_RECORD_TIMESTAMPS | FEATURE_GROUP_PUBLISHER);
    return {
      type: "group_records",
      records: tellsOrigins
        ? withOrigins(messages, await groups.originsOf(records), this.#peer)
        : messages,
      ...claim,
      request_id,
    };
  }

  async #settle(
    request: GroupAckMessage | GroupNackMessage | GroupExtendMessage | GroupDeadLetterMessage,
    group: Group,
  ): Promise<Message> {
    const { settled } = this.#context.metrics.groups;
    const { request_id } = request;
    const offset = Number(request.offset);
    switch (request.type) {
      case "group_ack":
        await group.ack(offset);
        settled.ack++;
        break;
      case "group_nack":
        if (request.unstarted) await group.refund(offset, request.attempts);
        else await group.nack(offset, request.attempts, Number(request.delay_ms), request.reason);
        settled.nack++;
        break;
      case "group_dead_letter":
        await group.deadLetter(offset, request.reason);
        settled.dead_letter++;
        break;
      case "group_extend": {
        const granted = group.extend(offset, request.attempts, Number(request.extend_ms));
        settled.extend++;
        return { type: "group_extended", visible_ms: BigInt(granted), request_id };
      }
    }
    return { type: "cache_ok", request_id };
  }

  #refusalOf(operation: string, error: unknown): Refusal {
    const isDeposed = error instanceof StorageError && error.code === "stale_generation";
    if (isDeposed || error instanceof UnkeptError) {
      // All of it can be asked again: whoever leads now takes it, or has had it.
      const message = `${operation} not served: another broker may lead the shard by now`;
      return { code: "leadership_lost", retry: "retry", message };
    }
    if (!(error instanceof GroupRefused)) return storageRefusal(this.#context, operation, error);
    const { code, retry } = error;
    return { code, retry, message: `${operation} not served: ${error.message}` };
  }

  #refuse(request: GroupRequest, refusal: Refusal): void {
    if (request.type === "group_poll") this.#context.metrics.groups.polls.error++;
    this.#error(refusal);
  }

  #end(refusal: Refusal): false {
    this.#answers.say(errorMessage(refusal, this.#peer.readsCodes));
    return false;
  }

  #send(message: Message): void {
    encodeMessage(message, this.#outbox.writer);
  }

  #error(refusal: Refusal): void {
    encodeRedirect(refusal, this.#peer, this.#outbox.writer);
  }
}

/** Refuses to settle a record that merely has the offset of the one that was claimed. */
function inSameLog(request: GroupRequest, shard: StreamShard | Refusal): StreamShard | Refusal {
  if ("code" in shard || !("log_id" in request) || request.log_id === undefined) return shard;
  if (LogIdentity.of(shard).shares(request.log_id, request.offset)) return shard;
  const message = "the claimed record was lost in a failover, or its stream was recreated";
  return { code: "stale_claim", retry: "fatal", message };
}

function isConsumerName(name: string): boolean {
  return name !== "" && new TextEncoder().encode(name).length <= MAX_CONSUMER_BYTES;
}
