// Whatever the streams do, calls on a key take effect in call order (spec/client.md §9).

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { KeyTurns, type Turn, type TurnKind } from "./key_turns.ts";

interface Call {
  readonly number: number;
  readonly key: string;
  readonly kind: TurnKind | "clear";
  turn?: Turn<Call>;
  stream?: Call[] | undefined;
  end?: () => void;
  isOver?: boolean;
  /** For a read, the number of the write that it saw. */
  saw?: number | undefined;
}

const calls = fc.record({
  key: fc.constantFrom("a", "ab", "b"),
  kind: fc.constantFrom<Call["kind"]>("read", "read", "put", "put", "put", "alone", "clear"),
});

Deno.test("reads see the latest earlier write, with any delays and refusals", () => {
  const choices = fc.infiniteStream(fc.nat());
  fc.assert(
    fc.property(fc.array(calls, { maxLength: 40, size: "max" }), choices, (made, choices) => {
      const pick = (count: number) => choices.next().value % count;
      const values = new Map<string, number>();
      /** Each stream is served in order, and independently of the others. */
      const streams: Call[][] = [];
      const backingOff: Call[] = [];
      const send = (call: Call, stream: Call[]) => (call.stream = stream).push(call);
      const settle = (call: Call) => {
        call.isOver = true;
        if (call.end) call.end();
        else turns.leave(call.turn!, true);
      };
      const start = (call: Call) => {
        send(call, streams[streams.push([]) - 1]!);
        if (call.turn) turns.advance(call.turn);
      };
      const follow = (call: Call, { stream }: Call) =>
        stream !== undefined && pick(4) > 0 && send(call, stream) > 0;
      const turns: KeyTurns<Call> = new KeyTurns({ start, follow, supersede: settle });
      const serve = (call: Call) => {
        call.stream = undefined;
        if (call.kind === "put" && pick(4) === 0) return void backingOff.push(call);
        if (call.kind === "read") call.saw = values.get(call.key);
        else apply(values, call);
        settle(call);
      };
      const all: Call[] = made.map((call, number) => ({ ...call, number }));
      const unmade = [...all];
      const make = (call: Call) => {
        if (call.kind === "clear") {
          call.end = turns.barrier({ prefix: call.key }, () => start(call));
          return;
        }
        call.turn = turns.enter(call.key, call.kind, call);
        if (call.turn.state === "running") start(call);
        else turns.advance(call.turn);
      };
      for (let steps = 0; all.some(({ isOver }) => !isOver); steps++) {
        const actions = [
          ...streams.filter(({ length }) => length > 0).map((each) => () => serve(each.shift()!)),
          ...backingOff.map((_, at) => () => turns.retry(backingOff.splice(at, 1)[0]!.turn!)),
          ...unmade.slice(0, 3).map(() => () => make(unmade.shift()!)),
        ];
        assert(actions.length > 0, "a call waits for ever");
        assert(steps < 5000, "the calls make no progress");
        actions[pick(actions.length)]!();
      }
      const expected = new Map<string, number>();
      for (const call of all) {
        if (call.kind === "read") assertEquals(call.saw, expected.get(call.key));
        else apply(expected, call);
      }
      assertEquals([values, turns.size], [expected, 0]);
    }),
    { numRuns: 2000 },
  );
});

function apply(values: Map<string, number>, { kind, key, number }: Call): void {
  if (kind !== "clear") return void values.set(key, number);
  for (const each of values.keys()) if (each.startsWith(key)) values.delete(each);
}

Deno.test("a call or a barrier that ends while it waits holds up no later one", () => {
  const started: string[] = [];
  const host = { start: (name: string) => started.push(name), follow: () => false, supersede() {} };
  const turns = new KeyTurns<string>(host);
  const first = turns.enter("a", "put", "first");
  const cancelled = turns.enter("a", "alone", "cancelled");
  const endBarrier = turns.barrier({ prefix: "" }, () => started.push("barrier"));
  turns.enter("a", "read", "last");
  turns.enter("b", "read", "other");
  turns.leave(cancelled, false);
  endBarrier();
  assertEquals(started, ["other"]);
  turns.leave(first, true);
  assertEquals(started, ["other", "last"]);
});
