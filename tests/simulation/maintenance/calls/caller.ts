// Makes the rows' calls, undisturbed or during an operation, on a simulated or a real cluster.

import type { ClientHooks, ConnectOptions, FelixClient } from "@felix/client";
import { sleep } from "../../../support/poll.ts";
import type { Random } from "../../random.ts";
import { answerOf, failure, isFailure } from "../answer.ts";
import { ADAPTER_ROWS } from "./adapters.ts";
import { CACHE_ROWS } from "./caches.ts";
import { GROUP_ROWS } from "./groups.ts";
import { HTTP_ROWS } from "./http.ts";
import { JOB_ROWS } from "./jobs.ts";
import { idOf, type Row, tidy } from "./row.ts";
import { STREAM_ROWS } from "./streams.ts";

export const CALL_ROWS: readonly Row[] = [
  ...STREAM_ROWS,
  ...GROUP_ROWS,
  ...JOB_ROWS,
  ...CACHE_ROWS,
  ...HTTP_ROWS,
  ...ADAPTER_ROWS,
];

/** How long the clients are idle before an operation begins. */
const IDLE_MS = 3000;
/** The calls of a burst begin within this time, so that they arrive in several reads. */
const BURST_MS = 3;

/** Marks the difference of a call that may have crossed the last packet of a shutdown. */
export const CROSSED = ", as its connection closed";

/** A call whose answer was not that of the undisturbed one. */
export interface Difference {
  readonly row: string;
  readonly text: string;
}

/** One operation, and the calls that are made during it. */
export interface Round {
  readonly rows: readonly Row[];
  /** At each of these times after `origin`, one client makes all calls in a burst. */
  readonly burstsMs: readonly number[];
  /** Each row also has a client of its own, which makes its call at one of these times. */
  readonly aloneMs: readonly number[];
  operation(): Promise<void>;
  /** Resolves at the moment from which the times count. Default: the operation's start. */
  origin?(): Promise<void>;
}

/** The cluster on which the calls are made. */
export interface Site {
  connect(options: Partial<ConnectOptions>): Promise<FelixClient>;
  readonly random: Random;
  /** The most by which an answer may be later than the undisturbed one. */
  readonly lateMs: number;
  /** The longest that a request and a connection's close can be in flight together. */
  readonly crossingMs: number;
  /** How many clients are prepared at once; by default all. Real servers share the test's cores. */
  readonly preparedAtOnce?: number;
}

export class Caller {
  readonly differences: Difference[] = [];
  readonly #site: Site;
  readonly #control = new Map<Row, { readonly answer: string; readonly tookMs: number }>();
  readonly #turns = new Map<Row, number>();

  constructor(site: Site) {
    this.#site = site;
  }

  /** Makes each call undisturbed, and remembers its answer. @throws if one fails */
  async learn(rows: readonly Row[]): Promise<void> {
    await using client = await this.#site.connect({});
    await Promise.all(rows.map(async (row) => {
      const run = await this.#prepare(row, client);
      const startMs = performance.now();
      const answer = await answerOf(run, this.#site.lateMs);
      if (isFailure(answer)) throw new Error(`${row.name}: undisturbed, it ${answer}`);
      this.#control.set(row, { answer, tookMs: performance.now() - startMs });
    }));
  }

  async during(name: string, round: Round): Promise<void> {
    const { rows, burstsMs, aloneMs } = round;
    const waiting = [
      ...burstsMs.map((atMs) => () => this.#program(rows, atMs, `in a burst ${when(atMs, name)}`)),
      ...rows.map((row) => {
        const atMs = this.#site.random.pick(aloneMs);
        return () => this.#program([row], atMs, `alone ${when(atMs, name)}`);
      }),
    ];
    const programs: (() => Promise<void>)[] = [];
    while (waiting.length > 0) {
      const batch = waiting.splice(0, this.#site.preparedAtOnce ?? Infinity);
      programs.push(...await Promise.all(batch.map((prepare) => prepare())));
    }
    await sleep(IDLE_MS);
    const operation = round.operation();
    await round.origin?.();
    await Promise.all([operation, ...programs.map((run) => run())]);
    await using client = await this.#site.connect({});
    await tidy(client);
  }

  /** Connects a client and makes each call once. Returns the function that makes them again. */
  async #program(rows: readonly Row[], atMs: number, what: string): Promise<() => Promise<void>> {
    const closesMs: number[] = [];
    const onDisconnect: ClientHooks["onDisconnect"] = ({ reason }) => {
      if (reason === "broker shutting down") closesMs.push(performance.now());
    };
    const client = await this.#site.connect({ hooks: { onDisconnect } });
    const calls = await Promise.all(rows.map(async (row) => {
      // Leaders may still be returning from the last operation.
      const answer = await answerOf(
        await this.#prepare(row, client),
        this.#site.lateMs + this.#control.get(row)!.tookMs,
      );
      if (isFailure(answer)) this.differences.push({ row: row.name, text: `first: ${answer}` });
      return { row, run: await this.#prepare(row, client) };
    }));
    return async () => {
      await Promise.all(calls.map(async ({ row, run }) => {
        await sleep(atMs + this.#site.random.between(0, BURST_MS));
        const control = this.#control.get(row)!;
        const startMs = performance.now();
        const answer = await answerOf(run, control.tookMs + this.#site.lateMs);
        if (answer === control.answer) return;
        const hasCrossed = answer.includes("OutcomeUnknownError") &&
          closesMs.some((closeMs) => Math.abs(closeMs - startMs) < this.#site.crossingMs);
        const text = `${what}${hasCrossed ? CROSSED : ""}: ${answer}, not ${control.answer}`;
        this.differences.push({ row: row.name, text });
      }));
      await client.close();
    };
  }

  #prepare(row: Row, client: FelixClient): Promise<() => unknown> {
    const turn = this.#turns.get(row) ?? 0;
    this.#turns.set(row, turn + 1);
    return row.prepare(client, idOf(CALL_ROWS.indexOf(row), turn)).catch((error) => {
      throw new Error(`${row.name}: its preparation ${failure(error)}`, { cause: error });
    });
  }
}

function when(atMs: number, name: string): string {
  return `${Math.round(atMs)} ms into ${name}`;
}
