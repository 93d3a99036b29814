// What an operator asks of a consumer group: its dead letters, its position, its end
// (spec/wire.md §4.7).

import type {
  GroupDeadLettersMessage,
  GroupDeleteMessage,
  GroupDescribeMessage,
  GroupDiscardMessage,
  GroupRedriveMessage,
  GroupSeekMessage,
  Message,
} from "@felix/wire";
import type { Group } from "../../core/mod.ts";

/** A request that neither claims nor settles. */
export type ManageRequest =
  | GroupDeadLettersMessage
  | GroupDiscardMessage
  | GroupRedriveMessage
  | GroupSeekMessage
  | GroupDescribeMessage
  | GroupDeleteMessage;

/** Serves one request. @throws {GroupRefused} @throws {StorageError} */
export async function manageGroup(
  request: ManageRequest,
  group: Group,
): Promise<Message> {
  const { request_id } = request;
  switch (request.type) {
    case "group_dead_letters":
      if (request.records_from !== undefined) {
        const letters = await group.readDeadLetters(Number(request.records_from));
        const records = letters.map((letter) => ({ ...letter, offset: BigInt(letter.offset) }));
        return { type: "group_dead_letter_list", offsets: [], request_id, records };
      }
      return {
        type: "group_dead_letter_list",
        offsets: group.deadLetters().map(BigInt),
        request_id,
      };
    case "group_discard":
      await group.discard(Number(request.offset));
      return { type: "cache_ok", request_id };
    case "group_redrive":
      await group.redrive(Number(request.offset));
      return { type: "cache_ok", request_id };
    case "group_seek": {
      const { start } = request;
      const to = typeof start === "string" ? start : { offset: Number(start.offset) };
      const { offset, moved } = await group.seek(to, request.if_new);
      return { type: "group_position", offset: BigInt(offset), moved, request_id };
    }
    case "group_describe": {
      const { committed, tail, inFlight, owed, deadLetters, finishedAhead } = group.describe();
      return {
        type: "group_info",
        ...(committed === null ? {} : { committed: BigInt(committed) }),
        tail: BigInt(tail),
        in_flight: BigInt(inFlight),
        owed: BigInt(owed),
        dead_letters: BigInt(deadLetters),
        ...(request.with_finished ? { finished: BigInt(finishedAhead) } : {}),
        request_id,
      };
    }
    case "group_delete":
      return { type: "group_deleted", existed: await group.delete(), request_id };
  }
}
