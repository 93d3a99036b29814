// Publish acks, byte for byte as in spec/wire.md §5.5. The ack of a forwarded batch names the owner
// for clients that support it.

import { assertEquals } from "@std/assert";
import { ByteWriter, FLAG_BINARY_PUBLISH_ACK_OWNER } from "@felix/wire";
import type { ClientInfo } from "../negotiation.ts";
import { encodeAnswer } from "./publish_answer.ts";
import type { Answer } from "./publish_answer.ts";

const ANSWER: Answer = {
  offset: -1,
  requestId: 5n,
  binary: true,
  refusal: null,
  settled: true,
  isIdempotent: false,
};
const writtenBy = { nodeId: "n2", addr: "h:1", generation: 4n };

function frameOf(answer: Answer, flags: number): string {
  const out = new ByteWriter(64);
  encodeAnswer(answer, { flags } as ClientInfo, out);
  return out.written().toHex();
}

Deno.test("the ack of a forwarded batch names the broker that wrote it", () => {
  const plain = "464c5831000100100000000b" + "0000000000000000050000";
  const forwarded = "464c5831000100900000001c" + "0000000000000000050000" + "00026e32" +
    "0003683a31" + "0000000000000004";
  assertEquals(frameOf(ANSWER, FLAG_BINARY_PUBLISH_ACK_OWNER), plain);
  assertEquals(frameOf({ ...ANSWER, writtenBy }, 0), plain, "only who offered to read it");
  assertEquals(frameOf({ ...ANSWER, writtenBy }, FLAG_BINARY_PUBLISH_ACK_OWNER), forwarded);
  const addressless = { ...writtenBy, addr: null };
  assertEquals(
    frameOf({ ...ANSWER, offset: 1000, writtenBy: addressless }, FLAG_BINARY_PUBLISH_ACK_OWNER),
    "464c58310001109000000021" + "0000000000000000050000" + "00026e32" + "0000" +
      "0000000000000004" + "00000000000003e8",
  );
});
