// A stream to a broker that pipelines the requests of all groups. Requests made in one tick are
// sent in one write; `connection/unanswered.ts` matches responses to them. Requests that the broker
// may hold open (long polls) must not use it: they would block all later ones.

import type {
  CacheOkMessage,
  DependencyPageMessage,
  GroupExtendedMessage,
  GroupRecordsMessage,
  JobAddedMessage,
  JobPageMessage,
  JobReportedMessage,
  JobSavedMessage,
  JobSentMessage,
  Message,
  OutputWrittenMessage,
} from "@felix/wire";
import {
  AddReader,
  AddWriter,
  BINARY_ADD,
  decodeWithRecords,
  DENO_FEATURE_BINARY_ADDS,
  DENO_FEATURE_PIPELINED_ADDS,
} from "@felix/wire/internal";
import type { Call } from "../call/call.ts";
import { ProtocolError } from "../errors/classes.ts";
import { serves } from "../config/features.ts";
import type { FeatureName } from "../config/features.ts";
import { type Channel, type ChannelUser, UPLOAD_BYTES } from "../connection/channel.ts";
import type { ClientCore } from "../connection/client_core.ts";
import type { Link } from "../connection/connection.ts";
import { type ConnectionProgress, SLOW_MS } from "../connection/progress.ts";
import { lostAnswer, Unanswered } from "../connection/unanswered.ts";
import type { PipelinedCall } from "../connection/unanswered.ts";
import { Redirect } from "../routing/ask_leader.ts";
import { groupResource } from "./group_scope.ts";
import type { GroupScope } from "./group_scope.ts";

/** A request that the broker answers without waiting. */
export interface StreamRequest {
  readonly operation: string;
  readonly scope: GroupScope;
  readonly shard: number;
  /** Feature that the broker must support. */
  readonly feature: FeatureName;
  /** Type of the response. */
  readonly answer: GroupAnswer["type"];
  /**
   * Builds the request. `named` is true if the broker accepts fields that identify the claim, and
   * `brokerMs` is an upper bound on its clock; `Infinity` if that is unknown.
   */
  message(requestId: bigint, named: boolean, brokerMs: number): Message;
  /** Whether the broker stores the request in one write, so that a full disk leaves no part. */
  isOneWrite?(): boolean;
  /** Whether the request must not be repeated after an attempt that may have been applied. */
  readonly isSentOnce?: boolean;
  /** Whether every error in doubt has the code `outcome_unknown`, instead of its cause's. */
  readonly wrapsCause?: true;
}

/** A response to a `StreamRequest`. */
export type GroupAnswer =
  | CacheOkMessage
  | DependencyPageMessage
  | GroupExtendedMessage
  | GroupRecordsMessage
  | JobAddedMessage
  | JobPageMessage
  | JobReportedMessage
  | JobSavedMessage
  | JobSentMessage
  | OutputWrittenMessage;

/** One attempt of a request; `write` is its call, unless it is a poll. */
class GroupCall implements PipelinedCall {
  readonly answer: Promise<GroupAnswer | Redirect>;
  resolve!: (answer: GroupAnswer | Redirect) => void;
  reject!: (error: unknown) => void;
  /** How many bytes the stream's earlier requests have. */
  position = 0;

  constructor(
    readonly request: StreamRequest,
    readonly write: Call | undefined,
    readonly requestId: number,
    readonly sentMs: number,
  ) {
    this.answer = new Promise((resolve, reject) => {
      this.resolve = resolve;
      this.reject = reject;
    });
  }

  get attempts(): number {
    return this.write?.attempts ?? 1;
  }

  get deadlineMs(): number | undefined {
    return this.write?.deadlineMs;
  }

  get operation(): string {
    return this.request.operation;
  }

  get resource(): string {
    return groupResource(this.request.scope, this.request.shard);
  }
}

/** A stream without requests for this long is closed. */
const IDLE_MS = 60_000;
/** A reading of the broker's clock is used for this long, so that drift does not matter. */
const CLOCK_MS = 300_000;

export class GroupStream implements ChannelUser {
  readonly #channel: Channel;
  readonly #pending: Unanswered<GroupCall>;
  readonly #ended: () => void;
  readonly #link: Link;
  /** Set if the broker takes binary adds. */
  readonly #writer: AddWriter | undefined;
  readonly #reader = new AddReader();
  /** The latest add, until it is answered. */
  #lastAdd: GroupCall | null = null;
  #usedMs = Infinity;
  #sentBytes = 0;
  /** When the request was sent whose response last had the broker's clock, and that reading. */
  #clock = { sentMs: -Infinity, brokerMs: 0 };

  /** Takes over an authenticated channel; `ended` is called once. */
  constructor(readonly core: ClientCore, link: Link, channel: Channel, ended: () => void) {
    this.#link = link;
    this.#ended = ended;
    this.#channel = channel;
    this.#pending = new Unanswered(link, channel, "group");
    const takesBinary = (channel.negotiated!.privateFeatures ?? 0) & DENO_FEATURE_BINARY_ADDS;
    this.#writer = takesBinary ? new AddWriter() : undefined;
    channel.user = this;
  }

  serves(feature: FeatureName): boolean {
    return serves(this.#channel.negotiated!, feature);
  }

  get channel(): Channel {
    return this.#channel;
  }

  /** Whether the stream's connection appears healthy. */
  get isTrusted(): boolean {
    return this.#link.open;
  }

  /** Whether the stream uses a publish connection; see `Broker.requestLink`. */
  get isOnStandIn(): boolean {
    return this.#link.role === "publish";
  }

  get progress(): ConnectionProgress {
    return this.#channel.carrier.router.progress;
  }

  /** Whether a request that is sent now may wait behind an upload or a download. */
  get isBackedUp(): boolean {
    const { oldest, delayMs } = this.#pending;
    if (oldest === undefined) return false;
    return delayMs > SLOW_MS || this.#sentBytes - oldest.position >= UPLOAD_BYTES;
  }

  /** Whether an add with `follows` that is sent now would follow `add`. */
  mayFollow(add: Call): boolean {
    const features = this.#channel.negotiated!.privateFeatures ?? 0;
    return (features & DENO_FEATURE_PIPELINED_ADDS) !== 0 && this.#lastAdd?.write === add &&
      add.state === "sent";
  }

  get usable(): boolean {
    return this.#pending.usable;
  }

  /**
   * Sends a request and resolves with its answer.
   * @throws {ConnectionError} the stream ended first; the request may have been applied
   * @throws {InvalidArgumentError} an argument is out of range
   */
  ask(request: StreamRequest, write?: Call): Promise<GroupAnswer | Redirect> {
    const call = new GroupCall(request, write, this.core.nextRequestId(), this.core.clock.now());
    const with_ = this.#channel.negotiated!;
    if (!serves(with_, request.feature)) {
      call.reject(this.#pending.unknownType(call, request.feature));
      return call.answer;
    }
    const named = serves(with_, "groupClaimControl");
    const ageMs = call.sentMs - this.#clock.sentMs;
    const brokerMs = ageMs > CLOCK_MS ? Infinity : this.#clock.brokerMs + ageMs;
    const message = request.message(BigInt(call.requestId), named, brokerMs);
    const { out } = this.#channel;
    const start = out.length;
    this.#channel.append(message, call, this.#writer?.encode);
    call.position = this.#sentBytes;
    this.#sentBytes += out.length - start;
    if (write !== undefined && request.answer === "deno.job_saved") this.#awaitTransfer(write);
    write?.sent();
    if (write !== undefined) write.sentMs = call.sentMs;
    if (request.answer === "deno.job_added") this.#lastAdd = call;
    this.#usedMs = call.sentMs;
    this.#pending.push(call);
    this.#channel.flushSoon();
    return call.answer;
  }

  /** Ends the stream if it is stalled or has been idle for `IDLE_MS`. */
  sweep(nowMs: number, stallMs: number): void {
    this.#pending.sweep(nowMs, stallMs, (call) => call.write?.expire(nowMs));
    if (nowMs - this.#usedMs > IDLE_MS && this.#pending.size === 0) void this.#channel.finish();
  }

  onFrame(flags: number, payload: Uint8Array): void {
    if (flags !== 0) throw this.#pending.unexpected(`frame flags ${flags}`);
    const message = payload[0] === BINARY_ADD
      ? this.#reader.decode(payload)
      : decodeWithRecords(payload);
    switch (message.type) {
      case "cache_ok":
      case "group_extended":
      case "group_records":
      case "deno.dependency_page":
      case "deno.job_added":
      case "deno.job_page":
      case "deno.job_reported":
      case "deno.job_saved":
      case "deno.job_sent":
      case "deno.output_written":
        return this.#answer(message);
      case "not_leader": {
        const call = this.#pending.takeOldest(message.type);
        call.write?.notApplied();
        return call.resolve(new Redirect(message));
      }
      case "error": {
        const { call, error } = this.#pending.refused(message);
        call.write?.attemptFailed(error);
        return call.reject(error);
      }
      case "unsupported": {
        const call = this.#pending.unsupported(message.request_id);
        call.write?.notApplied();
        return call.reject(this.#pending.unknownType(call, message.request_type));
      }
      default:
        throw this.#pending.unexpected(message.type);
    }
  }

  onEnd(cause: unknown): void {
    const { broker } = this.#channel;
    this.#ended();
    for (const call of this.#pending.ended(cause).owed) {
      call.write?.attemptFailed(null);
      call.reject(cause instanceof ProtocolError ? cause : lostAnswer(call, broker, cause));
    }
  }

  /** A save that timed out while its steps were still moving would only be sent again. */
  #awaitTransfer(save: Call): void {
    save.inFlightUntilMs = () => this.progress.partMs + this.core.settings.requestTimeoutMs;
  }

  #answer(message: GroupAnswer): void {
    const call = this.#pending.take(Number(message.request_id));
    if (call === this.#lastAdd) this.#lastAdd = null;
    if (message.type === "deno.job_added" && message.clock_ms !== undefined) {
      this.#clock = { sentMs: call.sentMs, brokerMs: Number(message.clock_ms) };
    }
    if (call.request.answer === message.type) return call.resolve(message);
    const error = this.#pending.unexpected(message.type, call.operation);
    call.reject(error);
    throw error;
  }
}
