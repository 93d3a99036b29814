// Errors shared by all engines: calls on an ended connection, and on a locally ended stream half.

import { type CloseInfo, TransportError } from "./transport.ts";

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

export function endedError(info: CloseInfo): TransportError {
  if (info.by === "lost") {
    return new TransportError("connection_lost", `connection lost: ${info.reason || "no answer"}`);
  }
  const who = info.by === "local" ? "closed here" : "closed by the peer";
  const reason = info.reason === "" ? "" : `: ${info.reason}`;
  return new TransportError(
    "connection_closed",
    `connection ${who} (code ${info.applicationCode})${reason}`,
    info.applicationCode,
  );
}

/**
 * Created once: every cancelled stream stores it, and a stack trace would take time to capture and
 * would keep the caller's objects alive.
 */
const FINISHED = new TransportError("stream_closed", "stream already ended by this side");

/** The error for a call on a stream half that this side has ended. */
export function finishedError(): TransportError {
  return FINISHED;
}
