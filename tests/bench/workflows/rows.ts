// The rows of `bench workflows`, and the workflow that every system runs for them.

export interface Row {
  readonly name: string;
  /**
   * `steps` stores small results. `agent` stores 10 KB a step, and sleeps after every ten. `chat`
   * waits for a value before each such step. `signal` only waits for a value.
   */
  readonly kind: "steps" | "agent" | "chat" | "signal";
  /** The steps, or the turns, of one workflow. */
  readonly length: number;
  /** Workflows in flight. */
  readonly callers: number;
  /** Felix's workers, each with a client of its own. The peers always have one. */
  readonly workers: number;
}

export const ROWS: readonly Row[] = [
  { name: "steps-1", kind: "steps", length: 1, callers: 1, workers: 1 },
  { name: "steps-10", kind: "steps", length: 10, callers: 1, workers: 1 },
  { name: "steps-3x64", kind: "steps", length: 3, callers: 64, workers: 1 },
  { name: "agent-300", kind: "agent", length: 300, callers: 1, workers: 1 },
  { name: "chat-100", kind: "chat", length: 100, callers: 1, workers: 1 },
  { name: "chat-100-workers-4", kind: "chat", length: 100, callers: 1, workers: 4 },
  { name: "signal", kind: "signal", length: 1, callers: 1, workers: 1 },
];

/** Felix has one queue for each number of workers. */
export const WORKER_COUNTS = [...new Set(ROWS.map((row) => row.workers))];
export const queueOf = (workers: number) => `flows${workers}`;

export interface Input extends Pick<Row, "kind" | "length"> {
  /** The key in `conversations`, if the workflow waits for values. */
  readonly id?: string;
}

/** The durable operations of one system. */
export interface Context {
  step<Result>(name: string, work: () => Promise<Result>): Promise<Result>;
  sleep(name: string, ms: number): Promise<unknown>;
  /** Waits for a value, after it has called `announce` with the address that receives it. */
  wait(name: string, announce: (address: string) => void): Promise<number>;
}

/** One wait for a value, as its sender sees it. */
export interface Turn {
  readonly address: PromiseWithResolvers<string>;
  /** When the handler first continued; a replay does not change it. */
  resumedMs?: number;
}

/** Connects each waiting workflow with its caller, which is in the same process. */
export const conversations = new Map<string | undefined, readonly Turn[]>();

export const STEPS_PER_SLEEP = 10;
export const SLEEP_MS = 20;
/** 10 KB that compress badly. */
const TEXT = Array.from({ length: 1250 }, (_, at) => {
  return (Math.imul(at, 2654435761) >>> 0).toString(36).padEnd(7);
}).join(" ");
const one = () => Promise.resolve(1);
const text = () => Promise.resolve(TEXT);

/** Resolves to `length` if every step and every value arrived. */
export async function workflow(context: Context, { kind, length, id }: Input): Promise<number> {
  let sum = 0;
  for (let at = 0; at < length; at++) {
    if (kind === "steps") {
      sum += await context.step(`s${at}`, one);
    } else if (kind === "agent") {
      sum += (await context.step(`s${at}`, text)).length / TEXT.length;
      if ((at + 1) % STEPS_PER_SLEEP === 0) await context.sleep(`z${at}`, SLEEP_MS);
    } else {
      const turn = conversations.get(id)?.[at];
      sum += await context.wait(`w${at}`, (address) => turn?.address.resolve(address));
      if (turn !== undefined) turn.resumedMs ??= performance.now();
      if (kind === "chat") await context.step(`s${at}`, text);
    }
  }
  return sum;
}
