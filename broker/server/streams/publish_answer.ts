// Encodes the response to a publish in the encoding of the request. `publish_refused` goes only to
// clients that support idempotent producers (spec/wire.md §4.4, §5.5).

import {
  encodeMessage,
  encodePublishAck,
  FEATURE_IDEMPOTENT_PRODUCER,
  FLAG_BINARY_PUBLISH_ACK_OWNER,
} from "@felix/wire";
import type { ByteWriter, PublishAckOwner } from "@felix/wire";
import type { Duplicate } from "../../core/mod.ts";
import { offers } from "../negotiation.ts";
import type { ClientInfo } from "../negotiation.ts";
import { ackError, publishErrorMessage } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";

/** A pending response: a publish in the pipeline, or an immediate refusal. */
export interface Answer {
  /** Offset of the first record on a durable stream; -1: none. */
  readonly offset: number;
  readonly requestId: bigint;
  readonly binary: boolean;
  refusal: Refusal | null;
  settled: boolean;
  /** Whether the publish is idempotent. Those are always answered in order. */
  readonly isIdempotent: boolean;
  /** The broker that wrote the records, if the publish was forwarded. */
  readonly writtenBy?: PublishAckOwner | null;
  readonly duplicates?: readonly Duplicate[] | undefined;
}

/** Appends the ack or refusal of a publish to `out`. */
export function encodeAnswer(answer: Answer, client: ClientInfo, out: ByteWriter): void {
  const { refusal, requestId } = answer;
  if (refusal === null) {
    const offset = answer.offset < 0 ? {} : { offset: BigInt(answer.offset) };
    const { writtenBy: owner } = answer;
    // Name the broker that wrote a forwarded batch, so that the client can publish there directly
    // from now on.
    if (answer.binary && owner && (client.flags & FLAG_BINARY_PUBLISH_ACK_OWNER) !== 0) {
      encodePublishAck(out, { requestId, ...offset, owner });
    } else if (answer.binary) encodePublishAck(out, { requestId, ...offset });
    else {
      const taken = answer.duplicates?.map((each) => ({ ...each, offset: BigInt(each.offset) }));
      const duplicates = taken?.length ? { duplicates: taken } : {};
      encodeMessage({ type: "publish_ok", request_id: requestId, ...offset, ...duplicates }, out);
    }
    return;
  }
  const { refused: reason, message } = refusal;
  if (answer.binary) {
    encodePublishAck(out, { requestId, error: ackError(refusal, client.flags) });
  } else if (reason !== undefined && offers(client, FEATURE_IDEMPOTENT_PRODUCER)) {
    encodeMessage({ type: "publish_refused", request_id: requestId, reason, message }, out);
  } else {
    encodeMessage(publishErrorMessage(requestId, refusal, client.readsCodes), out);
  }
}
