// The result of an applied command, and its encoding for the member that forwarded it:
// index 8 | kind 1 | answer

import { getU64, setU64 } from "@felix/storage";
import { RaftError } from "../raft_error.ts";
import type { Remembered } from "../machine/sessions.ts";

/** A command's log index and the state machine's response. */
export type ProposalResult = Remembered & { readonly index: number };

/** The result of a successful write; `applied` means that the response was too long to cache. */
export type WriteResult = Exclude<ProposalResult, { readonly kind: "expired" }>;

const KINDS: readonly Remembered["kind"][] = ["answer", "applied", "expired"];
const HEAD_BYTES = 9;

export function encodeResult(result: ProposalResult): Uint8Array {
  const answer = result.kind === "answer" ? result.answer : new Uint8Array(0);
  const bytes = new Uint8Array(HEAD_BYTES + answer.length);
  setU64(new DataView(bytes.buffer), 0, result.index);
  bytes[8] = KINDS.indexOf(result.kind);
  bytes.set(answer, HEAD_BYTES);
  return bytes;
}

export function decodeResult(bytes: Uint8Array): ProposalResult {
  const kind = KINDS[bytes[8] ?? -1];
  if (kind === undefined) throw new RaftError("corrupt", "a member's response is malformed");
  const index = getU64(new DataView(bytes.buffer, bytes.byteOffset), 0);
  return kind === "answer" ? { index, kind, answer: bytes.subarray(HEAD_BYTES) } : { index, kind };
}
