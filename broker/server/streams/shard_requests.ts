// Requests to the log of one shard beside subscriptions and groups (spec/wire.md §4.4, §4.9),
// answered in the order in which they came. Rule: only the shard's leader serves them; who asks
// another broker is sent there.

import { encodeMessage } from "@felix/wire";
import type { Message } from "@felix/wire";
import { UnkeptError } from "../../core/mod.ts";
import type { ConnectionBudget, StreamShard } from "../../core/mod.ts";
import type { BrokerContext } from "../context.ts";
import { encodeRedirect } from "../elsewhere.ts";
import { findShard } from "./find_shard.ts";
import type { Peer } from "../negotiation.ts";
import type { OrderedAnswers } from "../ordered_answers.ts";
import type { Outbox } from "../outbox.ts";
import { answerRead, isReadRequest, readBytes } from "./read_requests.ts";
import type { ReadRequest } from "./read_requests.ts";
import { errorMessage, publishErrorMessage, REFUSAL } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";
import { storageRefusal } from "../storage_refusal.ts";
import { answerWrite, isWriteRequest, writeBytes } from "./write_requests.ts";
import type { WriteRequest } from "./write_requests.ts";

/** A request to the log of a shard. */
export type ShardRequest = ReadRequest | WriteRequest;

/** Whether a message is such a request. */
export function isShardRequest(message: Message): message is ShardRequest {
  return isWriteRequest(message) || isReadRequest(message);
}

/** What an owed answer counts beside payloads. */
const ANSWER_BYTES = 256;

/** Serves one client stream. */
export class ShardRequests {
  readonly #context: BrokerContext;
  readonly #peer: Peer;
  readonly #budget: ConnectionBudget;
  readonly #outbox: Outbox;
  readonly #answers: OrderedAnswers;

  constructor(
    context: BrokerContext,
    peer: Peer,
    budget: ConnectionBudget,
    outbox: Outbox,
    answers: OrderedAnswers,
  ) {
    this.#context = context;
    this.#peer = peer;
    this.#budget = budget;
    this.#outbox = outbox;
    this.#answers = answers;
  }

  /** Serves one request. Answers whether the stream goes on. */
  serve(request: ShardRequest): boolean {
    const isTrim = request.type === "trim_before";
    const isWrite = isWriteRequest(request);
    const action = isTrim ? "stream.trim" : isWrite ? "stream.publish" : "stream.subscribe";
    const names = "entity_key" in request ? { ...request, key: request.entity_key } : request;
    const shard = findShard(this.#context, this.#peer, action, names);
    if (shard === REFUSAL.tenantMismatch || shard === REFUSAL.forbidden && !isTrim) {
      this.#answers.say(errorMessage(shard, this.#peer.readsCodes));
      return false;
    }
    const refused = (refusal: Refusal) => this.#refuse(request, refusal);
    this.#answers.add(
      ANSWER_BYTES + (isWrite ? writeBytes(request) : readBytes(request)),
      "code" in shard ? Promise.resolve(shard) : this.#answer(shard, request),
      (answer) => {
        if ("type" in answer) encodeMessage(answer, this.#outbox.writer);
        else refused(answer);
      },
      (error) => refused(this.#refusalOf(request, error)),
    );
    return true;
  }

  #refuse({ type, request_id }: ShardRequest, refusal: Refusal): void {
    const { writer } = this.#outbox;
    if (type !== "trim_before" || refusal.leader) encodeRedirect(refusal, this.#peer, writer);
    else encodeMessage(publishErrorMessage(request_id, refusal, this.#peer.readsCodes), writer);
  }

  async #answer(shard: StreamShard, request: ShardRequest): Promise<Message | Refusal> {
    if (shard.log === null) {
      const message = `${request.type} not served: ${request.stream} is in memory and has no log`;
      const reason = request.type === "trim_before" ? { reason: "not_durable" } : {};
      return { code: "invalid_request", message, ...reason };
    }
    if (isReadRequest(request)) return await answerRead(shard, request, this.#peer);
    return await answerWrite(this.#context, this.#peer, this.#budget, shard, request);
  }

  /** Whatever went wrong, nothing has been written. */
  #refusalOf({ type }: ShardRequest, error: unknown): Refusal {
    if (!(error instanceof UnkeptError)) return storageRefusal(this.#context, type, error);
    const message = `${type} not served: another broker may lead the shard by now`;
    return { code: error.code, message, retry: "retry" };
  }
}
