// Which puts wait for abandoned touches (spec/client.md §9).

import { assertEquals } from "@std/assert";
import { AbandonedWrites } from "./abandoned_writes.ts";
import type { CacheCall, SendingStream } from "./cache_call.ts";

const SCOPE = { route: {} };

/** A stream with so many unanswered requests that its broker may not have read them all. */
function fullStream(broker = "one") {
  const stream = { broker, outstanding: 200, owes: () => stream.outstanding > 0 };
  return stream;
}

type Stream = ReturnType<typeof fullStream>;

function abandonTouch(abandoned: AbandonedWrites, stream: Stream, requestId: number): void {
  const work = { kind: "touch", key: "k", value: null, scope: SCOPE, stream };
  abandoned.add({ work, requestId, isDone: true } as unknown as CacheCall);
}

function putWaits(abandoned: AbandonedWrites, stream: Stream): boolean {
  const work = { kind: "put", key: "k", value: new Uint8Array(1), scope: SCOPE };
  const put = { work } as unknown as CacheCall;
  return abandoned.wouldPassTouch(put, stream as unknown as SendingStream);
}

for (const first of [0, 1]) {
  Deno.test(`a put waits for touches on two streams, if stream ${first} drains first`, () => {
    const abandoned = new AbandonedWrites();
    const streams = [fullStream(), fullStream()];
    streams.forEach((stream, at) => abandonTouch(abandoned, stream, at));
    const waits = [first, 1 - first].map((at) => {
      streams[at]!.outstanding = 0;
      abandoned.sweep();
      return putWaits(abandoned, fullStream());
    });
    assertEquals(waits, [true, false]);
  });
}

Deno.test("a put waits neither on the stream of the touch nor at another broker", () => {
  const abandoned = new AbandonedWrites();
  const stream = fullStream();
  abandonTouch(abandoned, stream, 1);
  const targets = [fullStream(), stream, fullStream("two")];
  assertEquals(targets.map((target) => putWaits(abandoned, target)), [true, false, false]);
});
