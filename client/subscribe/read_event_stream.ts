// Reads an event stream to its end and passes its frames to a receiver. The last frame, or its
// absence, gives the reason for the end (spec/wire.md §1.5, §4.5).

import { assertKnownFlags } from "@felix/wire";
import type { Message, ShardMovedMessage } from "@felix/wire";
import { errorFromRefusal } from "../errors/broker_failure.ts";
import { ProtocolError } from "../errors/classes.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import type { FelixError } from "../errors/felix_error.ts";
import type { EventStream } from "../connection/event_router.ts";
import { refusalOf } from "../connection/refusal.ts";

/** Why an event stream ended. */
export type StreamEnd =
  | { readonly kind: "finished" }
  | { readonly kind: "deleted" }
  | { readonly kind: "moved"; readonly message: ShardMovedMessage }
  | { readonly kind: "lagged"; readonly resumeFrom: bigint }
  /** The broker ended the stream with a non-retryable error. */
  | { readonly kind: "refused"; readonly error: FelixError }
  /** The stream was reset, its connection was lost, or a frame could not be decoded. */
  | { readonly kind: "lost"; readonly cause: unknown }
  /** The receiver stopped reading. */
  | { readonly kind: "stopped" };

export interface StreamContext {
  readonly operation: string;
  readonly broker: string;
}

export interface FrameReceiver {
  /** Handles a frame; `payload` is valid until it returns. Non-null stops reading. May throw. */
  frame(flags: number, payload: Uint8Array): StreamEnd | null;
  /** A promise to await before reading more; `null` if there is no backpressure. */
  capacity(): Promise<void> | null;
}

/** Reads to the end. Never rejects; cancels the stream unless it ended by itself. */
export async function readEventStream(
  source: EventStream,
  context: StreamContext,
  receiver: FrameReceiver,
): Promise<StreamEnd> {
  const { stream, reader, progress } = source;
  const stop = (end: StreamEnd): StreamEnd => {
    stream.cancel();
    return end;
  };
  try {
    for (;;) {
      let frame = reader.next();
      if (frame === null && progress && !reader.inHeader) progress.partMs = monotonicMs();
      for (; frame !== null; frame = reader.next()) {
        assertKnownFlags(frame.flags);
        const end = receiver.frame(frame.flags, frame.payload);
        if (end !== null) return stop(end);
        const ready = receiver.capacity();
        if (ready !== null) await ready;
      }
      let view = await stream.read(reader.space());
      if (view === null) {
        return reader.inHeader
          ? { kind: "finished" }
          : { kind: "lost", cause: violation(context, "the stream ended inside a frame") };
      }
      reader.filled(view);
      // The suspended loop would keep the buffer of a large frame until the next bytes arrive.
      view = null;
      if (progress) progress.readMs = monotonicMs();
    }
  } catch (error) {
    const known = error instanceof Error && error.name === "TransportError";
    const cause = known || error instanceof ProtocolError
      ? error
      : violation(context, `unreadable event stream: ${String(error)}`, error);
    return stop({ kind: "lost", cause });
  }
}

/**
 * Interprets an event stream's final message.
 * @throws {ProtocolError} the message is not valid on an event stream
 */
export function endOf(message: Message, context: StreamContext): StreamEnd {
  switch (message.type) {
    case "shard_moved":
      return { kind: "moved", message };
    case "subscription_lagged":
    case "cache_watch_lagged":
      return { kind: "lagged", resumeFrom: message.resume_from };
    case "stream_deleted":
      return { kind: "deleted" };
    case "error": {
      const error = errorFromRefusal(refusalOf(message), context);
      // After a `revoked` error, resume with a new token; if there is none, the broker rejects the
      // resume.
      const mayResume = error.code === "revoked" || error.retryable;
      return mayResume ? { kind: "lost", cause: error } : { kind: "refused", error };
    }
    default:
      throw violation(context, `${message.type} on an event stream`);
  }
}

/** The new id of the log, if `message` announces one (spec/wire.md §4.5). */
export function logIdIn(message: Message): string | null {
  return message.type === "extension" && message.name === "log_id" ? String(message.body) : null;
}

export function violation(context: StreamContext, message: string, cause?: unknown): ProtocolError {
  return new ProtocolError({ message, ...context, cause });
}
