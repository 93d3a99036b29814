// Whatever the streams do, calls on a key take effect in call order (spec/client.md §9).

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { ClearBypass } from "./clear_bypass.ts";
import { type Barrier, KeyTurns, type Turn, type TurnKind } from "./key_turns.ts";

interface Call {
  readonly number: number;
  readonly key: string;
  readonly kind: TurnKind | "clear";
  turn?: Turn<Call>;
  stream?: Call[] | undefined;
  id?: number;
  follows?: number | undefined;
  barrier?: Barrier<Call>;
  bypass?: ClearBypass<Call>;
  lists?: { first?: string[]; keep?: string[] };
  /** The keys that a clear has yet to reach. */
  left?: string[];
  hasFailed?: boolean;
  isOver?: boolean;
  /** For a read, the number of the write that it saw. */
  saw?: number | undefined;
}

const KEYS = ["a", "ab", "ac", "b"];
const calls = fc.record({
  key: fc.constantFrom("a", ...KEYS),
  kind: fc.constantFrom<Call["kind"]>(
    "read",
    "read",
    "put",
    "put",
    "put",
    "touch",
    "alone",
    "clear",
  ),
});

/** How a broker treats a request that follows a failed one. `late` learns of failures too late. */
type Rule = "none" | "refuses" | "late";

/** Runs the calls with random delays and refusals, and returns the values that remain. */
function simulate(all: Call[], rule: Rule, pick: (count: number) => number) {
  const values = new Map<string, number>();
  /** Each stream is served in order, and independently of the others. */
  const streams: Call[][] = [];
  const failedIds = new Map<Call[], number>();
  const backingOff: Call[] = [];
  let ids = 0;
  const send = (call: Call, stream: Call[], follows?: number) => {
    stream.push(Object.assign(call, { stream, follows, id: ids++ }));
    if (call.turn) turns.sent(call.turn, stream, call.id!);
  };
  const settle = (call: Call) => {
    call.isOver = true;
    if (call.barrier) turns.lift(call.barrier);
    else turns.leave(call.turn!, !call.hasFailed);
  };
  const start = (call: Call) => send(call, streams[streams.push([]) - 1]!);
  const turns: KeyTurns<Call> = new KeyTurns<Call>({
    start,
    follow(call, { stream }, follows) {
      if (!stream || pick(8) === 0 || (rule === "none" && follows !== undefined)) return false;
      send(call, stream, follows);
      return true;
    },
    supersede: settle,
    giveUp: (call) => settle(Object.assign(call, { hasFailed: true })),
  });
  /** Each slice of a clear covers one key. */
  const slice = (call: Call) => {
    const { first = [], keep = [] } = call.lists ?? {};
    call.left ??= KEYS.filter((key) => key.startsWith(call.key));
    call.bypass ??= new ClearBypass(turns, call.barrier!, 1);
    for (const key of [call.left.shift()!, ...first]) if (!keep.includes(key)) values.delete(key);
    call.bypass.cleared(0, call.left.length === 0, first);
    if (call.left.length === 0) return settle(call);
    if (rule !== "none") call.lists = call.bypass.nextSlice(0);
    start(call);
  };
  const serve = (stream: Call[]) => {
    const call = stream.shift()!;
    call.stream = undefined;
    if (call.kind === "clear") return slice(call);
    const isOutOfTurn = (call.follows ?? Infinity) <= (failedIds.get(stream) ?? -1);
    if ((isOutOfTurn && rule === "refuses") || pick(4) === 0) {
      failedIds.set(stream, call.id!);
      turns.failed(call.turn!, false);
      backingOff.push(call);
      return;
    }
    if (call.kind === "read") call.saw = values.get(call.key);
    else apply(values, call);
    settle(call);
  };
  const make = (call: Call) => {
    if (call.kind === "clear") {
      call.barrier = turns.barrier(call.key, () => start(call));
      return;
    }
    call.turn = turns.enter(call.key, call.kind, call, 0);
    if (call.turn.state === "running") start(call);
    else turns.advance(call.turn);
  };
  const unmade = [...all];
  for (let steps = 0; all.some(({ isOver }) => !isOver); steps++) {
    const actions = [
      ...streams.filter(({ length }) => length > 0).map((each) => () => serve(each)),
      ...backingOff.map((_, at) => () => turns.retry(backingOff.splice(at, 1)[0]!.turn!)),
      ...unmade.slice(0, 3).map(() => () => make(unmade.shift()!)),
    ];
    assert(actions.length > 0, "a call waits for ever");
    assert(steps < 20_000, "the calls make no progress");
    actions[pick(actions.length)]!();
  }
  assertEquals(turns.size, 0);
  return values;
}

for (const rule of ["none", "refuses", "late"] as const) {
  Deno.test(`reads see the latest earlier write, despite delay or refusal (${rule})`, async () => {
    const choices = fc.iterator(fc.noBias(fc.nat()), { minLength: Infinity });
    await fc.assert(
      fc.property(fc.array(calls, { maxLength: 40, size: "max" }), choices, (made, choices) => {
        const all: Call[] = made.map((call, number) => ({ ...call, number }));
        const values = simulate(all, rule, (count) => choices.next().value! % count);
        const expected = new Map<string, number>();
        for (const call of all) {
          if (call.hasFailed) assertEquals(rule, "late");
          else if (call.kind === "read") assertEquals(call.saw, expected.get(call.key));
          else apply(expected, call);
        }
        assertEquals(values, expected);
      }),
      { numRuns: 2000 },
    );
  });
}

function apply(values: Map<string, number>, { kind, key, number }: Call): void {
  if (kind === "touch") return;
  if (kind !== "clear") return void values.set(key, number);
  for (const each of values.keys()) if (each.startsWith(key)) values.delete(each);
}

Deno.test("a call or a barrier that ends while it waits holds up no later one", () => {
  const started: string[] = [];
  const host = {
    start: (name: string) => started.push(name),
    follow: () => false,
    supersede() {},
    giveUp() {},
  };
  const turns = new KeyTurns<string>(host);
  const first = turns.enter("a", "put", "first", 0);
  const cancelled = turns.enter("a", "alone", "cancelled", 0);
  const barrier = turns.barrier("", () => started.push("barrier"));
  turns.enter("a", "read", "last", 0);
  turns.enter("b", "read", "other", 0);
  turns.leave(cancelled, false);
  turns.lift(barrier);
  assertEquals(started, ["other"]);
  turns.leave(first, true);
  assertEquals(started, ["other", "last"]);
});

Deno.test("a lost read is not repeated if a later write may have been applied", () => {
  const events: string[] = [];
  const turns = new KeyTurns<string>({
    start: (name) => events.push(`start ${name}`),
    giveUp(name) {
      events.push(`fail ${name}`);
      turns.leave(read, false);
    },
    follow: () => true,
    supersede() {},
  });
  const read = turns.enter("a", "read", "read", 0);
  const put = turns.enter("a", "put", "put", 0);
  turns.sent(read, {}, 1);
  for (const turn of [read, put]) turns.failed(turn, true);
  for (const turn of [read, put]) turns.retry(turn);
  assertEquals(events, ["fail read", "start put"]);
});

Deno.test("no add overtakes a refused one, and refused adds are repeated in order", () => {
  const events: string[] = [];
  const turns: KeyTurns<string> = new KeyTurns<string>({
    start(name) {
      events.push(`start ${name}`);
      turns.sent(first, {}, 9);
    },
    follow: (name, _, follows) => events.push(`${name} follows ${follows}`) > 0,
    supersede() {},
    giveUp() {},
  });
  const first = turns.enter("a", "add", "first", 0);
  const second = turns.enter("a", "add", "second", 1);
  turns.sent(first, {}, 7);
  for (const turn of [first, second]) turns.failed(turn, false);
  for (const turn of [second, first]) turns.retry(turn);
  assertEquals(events, ["second follows 7", "start first", "second follows 9"]);
});
