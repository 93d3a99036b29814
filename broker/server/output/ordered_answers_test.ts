// The order of a stream's responses against a model (B19, spec/wire.md §4.6): each is written as
// soon as the rule allows, and no sooner.

import { ByteWriter, decodeMessage, HEADER_BYTES, type Message } from "@felix/wire";
import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { AnswerBudget } from "./answer_budget.ts";
import { OrderedAnswers } from "./ordered_answers.ts";

const REQUEST = fc.record({
  cache: fc.constantFrom("one", "two"),
  key: fc.constantFrom("a", "b"),
  isWrite: fc.boolean(),
  /** `refused` is an error that is a result of the work; `other` is not a cache request. */
  outcome: fc.constantFrom("ok", "ok", "ok", "ok", "refused", "failed", "other"),
  isImmediate: fc.boolean(),
});
/** A request arrives, or the work of the pending request with this index ends. */
const STEPS = fc.array(fc.oneof(REQUEST, fc.nat(7)), { minLength: 10, maxLength: 60 });

interface Pending {
  readonly id: number;
  readonly key: string | null;
  readonly isWrite: boolean;
  readonly isSuccess: boolean;
  /** Ends the request's work; `null` once it has ended. */
  finish: (() => void) | null;
}

function isDue(request: Pending, pending: readonly Pending[], isByKey: boolean): boolean {
  if (request.finish !== null) return false;
  const earlier = pending.slice(0, pending.indexOf(request));
  if (!isByKey || !request.isSuccess) return earlier.length === 0;
  return earlier.every(({ key }) => key !== request.key);
}

/** The ids of the requests whose responses were written since the last call. */
function takeWritten(writer: ByteWriter): number[] {
  const ids: number[] = [];
  for (let bytes = writer.take(); bytes.length > 0;) {
    const length = new DataView(bytes.buffer, bytes.byteOffset).getUint32(HEADER_BYTES - 4);
    const message = decodeMessage(bytes.subarray(HEADER_BYTES, HEADER_BYTES + length));
    if (message.type === "error") ids.push(Number(message.message));
    else if (message.type === "cache_ok") ids.push(Number(message.request_id));
    bytes = bytes.subarray(HEADER_BYTES + length);
  }
  return ids;
}

for (const isByKey of [true, false]) {
  const rule = isByKey
    ? "a success waits only for its key, and any other response for all earlier ones"
    : "without answers by key, every response waits for all earlier ones";
  Deno.test(rule, async () => {
    const property = fc.property(STEPS, async (steps) => {
      const writer = new ByteWriter();
      const budget = new AnswerBudget();
      const answers = new OrderedAnswers(budget, { writer } as never, () => {}, isByKey);
      const pending: Pending[] = [];
      const check = async (): Promise<void> => {
        await Promise.resolve();
        for (const id of takeWritten(writer)) {
          const at = pending.findIndex((each) => each.id === id);
          assert(at >= 0 && isDue(pending[at]!, pending, isByKey), `${id} was answered too soon`);
          pending.splice(at, 1);
        }
        assertEquals(pending.filter((each) => isDue(each, pending, isByKey)), []);
        assertEquals(answers.owed, pending.length);
      };
      const finish = (index: number): Promise<void> => {
        const request = pending.filter((each) => each.finish !== null)[index];
        request?.finish?.();
        if (request !== undefined) request.finish = null;
        return check();
      };
      for (const [id, step] of steps.entries()) {
        if (typeof step === "number") {
          await finish(step);
          continue;
        }
        const { cache, outcome, isImmediate } = step;
        const request = { namespace: "n", cache, key: step.key };
        const key = `${cache}/${step.key}`;
        const ahead = pending.filter((each) => !isByKey || each.key === key);
        assertEquals(answers.mustWait(request), ahead.length > 0);
        const followsWrite = ahead.some(({ isWrite }) => isWrite || !isByKey);
        assertEquals(answers.mayFollowWrite(request), followsWrite);

        const message: Message = outcome === "ok" || outcome === "other"
          ? { type: "cache_ok", request_id: BigInt(id) }
          : { type: "error", message: `${id}` };
        const isOther = outcome === "other";
        const isWrite = step.isWrite && !isImmediate && !isOther;
        const known = { id, key: isOther ? null : key, isWrite, isSuccess: outcome === "ok" };
        if (isOther || isImmediate) {
          pending.push({ ...known, finish: null });
          if (isOther) answers.respond(message);
          else answers.respondOnKey(request, message);
        } else {
          const { promise: work, resolve, reject } = Promise.withResolvers<void>();
          pending.push({ ...known, finish: outcome === "failed" ? reject : resolve });
          const answer = () => message;
          answers.addOnKey({ request, isWrite, bytes: 1000, work, answer, refuse: answer });
        }
        await check();
      }
      while (pending.length > 0) await finish(0);
      assertEquals(budget.owedBytes, 0);
    });
    await fc.assert(property, { numRuns: 500 });
  });
}
