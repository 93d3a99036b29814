// Converts a state machine result to a value or an error.

import { CommandRefused } from "../state/command_refused.ts";
import { decodeAnswer } from "../state/metadata_machine.ts";

/** Returns the value of an encoded command result. @throws {CommandRefused} */
export function answerOf(bytes: Uint8Array): unknown {
  const answer = decodeAnswer(bytes);
  if ("ok" in answer) return answer.ok;
  throw new CommandRefused(answer.err.code, answer.err.message);
}
