// Decides when each call of a job's handler settles (spec/jobs.md §8). Rule: one call settles in a
// turn of the event loop, in the order of their stored entries. Everything that the handler does in
// response happens before the next one, so a replay takes the same branches as the first run.

import { backgroundTimeout } from "../../runtime/runtime.ts";
import { startTimeout } from "../../internal/timeout.ts";
import type { SharedTurns } from "./shared_turns.ts";

/** While steps run, a call that waits for children checks this often, at first. */
const FIRST_CHECK_MS = 1000;
/** The microtasks after a failure in which the handler responds to it directly. */
const RESPONSE_TICKS = 100;

/** What a call waits for. */
export interface Wait {
  /** Unix time at which the call must check again. */
  readonly untilMs: number;
  /** How many wake-ups end the wait earlier; absent if only time does. */
  readonly wakes?: number;
  /** Whether `check` is called when a wake-up arrives, so that the call need not poll. */
  readonly isWatched?: boolean;
}

/** The state of a call that has not settled. `resume` continues the call. */
type State =
  /** Its stored entries are being loaded, so its place in the order is unknown. */
  | { readonly is: "loading" }
  /** Its step's function is running. */
  | { readonly is: "running" }
  /** Its step's function has ended, and the steps that it started have not. */
  | { readonly is: "ending"; onEnded(): void }
  /** It asks a broker whether its wait is over. */
  | { readonly is: "checking" }
  | { readonly is: "waiting"; readonly wait: Wait; readonly checkMs: number; resume(): void }
  /** Its wait ended at `rank`, in Unix milliseconds, and it has no entry for that yet. */
  | { readonly is: "due"; readonly rank: number; resume(): void }
  /** Its outcome is the entry at position `rank`. It may settle once it has `resume`. */
  | { readonly is: "finished"; readonly rank: number; resume?(): void }
  /** It starts only once no other call has an outcome to replay. */
  | { readonly is: "held"; resume(): void }
  /** It never settles in this run. */
  | { readonly is: "halted" }
  | { readonly is: "settled" };

/** A step, sleep or other call of a handler. */
export interface Call {
  /** Empty for a request that stores no entry. */
  readonly name: string;
  /** Whether it is a step or adds children, rather than only waits. */
  readonly hasEffect: boolean;
  /** The step whose function made the call. */
  readonly outer: Call | undefined;
  state: State;
  /** Unsettled calls that this step's function has made. */
  inner: number;
}

type Ranked = Extract<State, { rank: number }>;

/** The unsettled calls of one run. */
export class CallOrder {
  readonly #calls = new Set<Call>();
  readonly #turns: SharedTurns;
  readonly #nowMs: () => number;
  readonly #onIdle: (waits: readonly Wait[]) => number;
  /** Whether the handler may still be responding to the last call that settled. */
  #isInTurn = false;
  #responseTicks = 0;
  #isHandlerOver = false;
  #isPaused = false;
  /** The requests of `aside` from the last turn, such as `job.log`. They settle before calls. */
  #asides: { pending: number; readonly resumes: (() => void)[] } | undefined;
  #firstWaitMs: number | undefined;
  #timer: { readonly atMs: number; readonly isDue: boolean; cancel(): void } | undefined;

  /**
   * `onIdle` is called, maybe repeatedly, while no call can settle until a wait ends. It returns
   * the Unix time at which it wants to be called again.
   */
  constructor(turns: SharedTurns, nowMs: () => number, onIdle: (waits: readonly Wait[]) => number) {
    this.#turns = turns;
    this.#nowMs = nowMs;
    this.#onIdle = onIdle;
    this.#beginTurn();
  }

  /** Whether only one call is unsettled, so that nothing depends on when it settles. */
  get isSequential(): boolean {
    return this.#calls.size === 1;
  }

  get hasCalls(): boolean {
    return this.#calls.size > 0;
  }

  /** Whether every call is one of the handler itself, and waits. */
  get isOnlyWaiting(): boolean {
    return this.#calls.values().every(({ outer, state }) => !outer && state.is === "waiting");
  }

  /** Whether a call has an outcome, and has not settled. */
  get hasOutcomes(): boolean {
    return this.#calls.values().some(({ state }) => "rank" in state);
  }

  /**
   * Whether the caller continues from a failure, and has awaited nothing since but `aside`. Being
   * in the failure's turn does not show that, because other I/O can end in the same turn.
   */
  get isResponding(): boolean {
    return this.#responseTicks > 0;
  }

  /** Notes that a call throws its failure now. */
  async beginResponse(): Promise<void> {
    const isCounting = this.isResponding;
    this.#responseTicks = RESPONSE_TICKS;
    if (isCounting) return;
    for (; this.#responseTicks > 0; this.#responseTicks--) await Promise.resolve();
  }

  open(outer: Call | undefined, name = "", hasEffect = false): Call {
    const call: Call = { name, hasEffect, outer, state: { is: "loading" }, inner: 0 };
    // A step's function starts outside of any turn, so its first call begins one.
    if (outer !== undefined && outer.inner++ === 0 && !this.#isInTurn) this.#beginTurn();
    this.#calls.add(call);
    return call;
  }

  /** Removes a call that settles now. */
  close(call: Call): void {
    if (this.#calls.delete(call) && call.outer !== undefined) call.outer.inner--;
    this.#move(call, { is: "settled" });
  }

  set(call: Call, is: "running" | "checking" | "halted"): void {
    this.#move(call, { is });
  }

  /** Resolves when the call should check again; never, if the job is parked before that. */
  wait(call: Call, wait: Wait): Promise<void> {
    const nowMs = this.#nowMs();
    const pauseMs = Math.max(FIRST_CHECK_MS, (nowMs - (this.#firstWaitMs ??= nowMs)) / 4);
    const polls = wait.wakes !== undefined && !wait.isWatched;
    const checkMs = Math.min(wait.untilMs, polls ? nowMs + pauseMs : Infinity);
    return new Promise((resume) => this.#move(call, { is: "waiting", wait, checkMs, resume }));
  }

  /** Resolves once the handler has received all stored outcomes that it has asked for. */
  afterReplay(call: Call): Promise<void> {
    return new Promise((resume) => this.#move(call, { is: "held", resume }));
  }

  /** Resolves, in a turn of its own, once no other wait can have ended before `endedMs`. */
  due(call: Call, endedMs: number): Promise<void> {
    return new Promise((resume) => this.#move(call, { is: "due", rank: endedMs, resume }));
  }

  /**
   * Resolves, in a turn of its own, once `ready` has and the calls with entries before `position`
   * have settled. Rejects if `ready` does.
   */
  async finish<Value>(call: Call, position: number, ready: Value): Promise<Awaited<Value>> {
    this.#move(call, { is: "finished", rank: position });
    const value = await ready;
    await new Promise<void>((resume) =>
      this.#move(call, { is: "finished", rank: position, resume })
    );
    return value;
  }

  /**
   * Awaits a request that stores no entry, and lets no call settle meanwhile, so that the request's
   * duration cannot change their order. Inside `step`, it does so only if that step has made calls.
   */
  aside<Value>(request: Promise<Value>, step?: Call): Promise<Value> {
    const answer = this.#inOrder(request, step);
    return this.isResponding ? answer.finally(() => void this.beginResponse()) : answer;
  }

  async #inOrder<Value>(request: Promise<Value>, step: Call | undefined): Promise<Value> {
    if (step !== undefined) {
      await Promise.resolve();
      if (step.inner === 0) return await request;
    }
    // A request from a timer or after other I/O has no place in the order, so it delays no call.
    if (!this.#isInTurn) return await request;
    const asides = this.#asides ??= { pending: 0, resumes: [] };
    asides.pending++;
    const turn = new Promise<void>((resume) => asides.resumes.push(resume));
    await Promise.allSettled([request]);
    asides.pending--;
    this.#advance();
    await turn;
    return await request;
  }

  /**
   * Ends a step's function: its calls no longer settle. Resolves once those that are running have
   * stored their results.
   */
  endStep(call: Call): Promise<void> {
    return new Promise((onEnded) => this.#move(call, { is: "ending", onEnded }));
  }

  /** From now on, only calls inside a running step settle. */
  endHandler(): void {
    this.#isHandlerOver = true;
    this.#advance();
  }

  /** Checks no wait until `proceed`, because the job is parked. */
  pause(): void {
    this.#isPaused = true;
    this.#firstWaitMs = undefined;
    this.#checkAt(Infinity);
  }

  /** Stops checking the waits, because the run has ended. */
  stop(): void {
    this.#calls.clear();
    this.#checkAt(Infinity);
  }

  #move(call: Call, state: State): void {
    call.state = state;
    this.#advance();
  }

  #beginTurn(): void {
    this.#isInTurn = true;
    this.#turns.next(() => {
      this.#isInTurn = false;
      this.#advance();
    });
  }

  #advance(): void {
    if (this.#isInTurn || this.#isPaused || this.#asides?.pending) return;
    if (this.#asides !== undefined) {
      this.#beginTurn();
      for (const resume of this.#asides.resumes) resume();
      this.#asides = undefined;
      return;
    }
    const first: { due?: Call; finished?: Call; held?: Call } = {};
    const waits: Wait[] = [];
    const ending: Call[] = [];
    const busy = new Set<Call>();
    let isChecking = false;
    let checkMs = Infinity;
    for (const call of this.#calls) {
      const { state } = call;
      if (state.is === "loading") return;
      const isDropped = "resume" in state && state.is !== "held" && this.#isDropped(call);
      if (state.is === "halted" || isDropped) continue;
      if (state.is === "waiting") {
        waits.push(state.wait);
        checkMs = Math.min(checkMs, state.checkMs);
      } else if (state.is === "ending") ending.push(call);
      // A step whose function has made a call counts as waiting for that call.
      else if (state.is !== "running" || call.inner === 0) {
        for (let each: Call | undefined = call; each; each = each.outer) busy.add(each);
      }
      if (state.is === "due" || state.is === "finished") {
        const other = first[state.is]?.state as Ranked | undefined;
        if (other === undefined || state.rank < other.rank) first[state.is] = call;
      }
      if (state.is === "held") first.held ??= call;
      isChecking ||= state.is === "checking";
    }
    const ended = ending.findLast((call) => !busy.has(call));
    if (ended !== undefined) return this.#dropInner(ended);
    const isReady = first.finished !== undefined && "resume" in first.finished.state;
    const held = first.finished === undefined ? first.held : undefined;
    const next = isReady ? first.finished : isChecking ? undefined : first.due ?? held;
    if (next !== undefined) {
      const { resume } = next.state as Ranked;
      next.state = { is: "running" };
      this.#beginTurn();
      return resume!();
    }
    const isIdle = busy.size === 0 && waits.every(({ untilMs }) => untilMs > this.#nowMs());
    if (isIdle) checkMs = Math.min(checkMs, this.#onIdle(waits));
    this.#checkAt(this.#calls.size > 0 && !this.#isPaused ? checkMs : Infinity);
  }

  /** Whether the function that made `call` has ended. */
  #isDropped({ outer }: Call): boolean {
    return outer === undefined ? this.#isHandlerOver : outer.state.is === "ending";
  }

  #dropInner(step: Call): void {
    for (const call of this.#calls) if (isInside(call, step)) this.#calls.delete(call);
    (step.state as Extract<State, { is: "ending" }>).onEnded();
    step.inner = 0;
    this.#move(step, { is: "running" });
  }

  #checkAt(atMs: number): void {
    const delayMs = atMs === Infinity ? atMs : Math.max(0, atMs - this.#nowMs());
    const isDue = delayMs === 0;
    if (atMs === (this.#timer?.atMs ?? Infinity) && isDue === (this.#timer?.isDue ?? false)) return;
    this.#timer?.cancel();
    // A check that is due keeps the process alive: for a test's job, nothing else does.
    const start = isDue ? startTimeout : backgroundTimeout;
    this.#timer = atMs === Infinity
      ? undefined
      : { atMs, isDue, cancel: start(() => this.check(), delayMs) };
  }

  /** Ends a `pause`. */
  proceed(): void {
    this.#isPaused = false;
    this.check();
  }

  /** Checks all waits at once, so that those that have ended settle in the order of their ends. */
  check(): void {
    if (this.#isPaused) return;
    this.#checkAt(Infinity);
    for (const call of this.#calls) {
      const { state } = call;
      if (state.is !== "waiting" || this.#isDropped(call)) continue;
      if (state.wait.wakes === undefined && state.wait.untilMs > this.#nowMs()) continue;
      call.state = { is: "checking" };
      state.resume();
    }
    this.#advance();
  }
}

/** Whether `call` was made by the function of `step`, or by a step inside it. */
export function isInside({ outer }: Call, step: Call): boolean {
  return outer !== undefined && (outer === step || isInside(outer, step));
}
