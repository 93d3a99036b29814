// `{ create: true }`: creates a missing stream or cache through the control plane, and waits until
// brokers serve it (spec/client.md §19). An existing stream or cache is left unchanged, and no
// create permission is needed; if a handle asked for another shard count, the client warns.

import { AdminError } from "../admin/http/admin_error.ts";
import { cachesOver } from "../admin/caches.ts";
import { streamsOver } from "../admin/streams.ts";
import { namespacesOver } from "../admin/tenants.ts";
import { CallGuard, guardedRequest } from "../call/call_guard.ts";
import { timedOut } from "../call/timed_out.ts";
import { InvalidArgumentError, NotFoundError } from "../errors/classes.ts";
import { clientClosed } from "../errors/broker_failure.ts";
import type { ClientCore } from "../connection/client_core.ts";
import { controlPlaneLink } from "../connection/control_plane_link.ts";
import { withRetries } from "../connection/retrier.ts";
import type { ControlPlaneAccess } from "../config/options.ts";
import { ByteBudget } from "../internal/byte_budget.ts";
import type { Queries } from "../routing/queries.ts";
import type { Creation, Route } from "../routing/route.ts";

const operation = "create";
/** The pause between two polls for a new resource doubles from the first value to the second. */
const POLL_MS = 25;
const MAX_POLL_MS = 400;
/**
 * Maximum concurrent creations. Each has a connection to the control plane and polls a broker, so
 * hundreds at once would keep both from making the resources.
 */
const AT_ONCE = 32;

const MAX_SHARDS = 1024;

/** Checks `shards` of a `create` option. @throws {InvalidArgumentError} */
export function checkShards(shards: number | undefined, operation: string): void {
  if (shards === undefined || (Number.isInteger(shards) && shards >= 1 && shards <= MAX_SHARDS)) {
    return;
  }
  const message = `create.shards is a whole number from 1 to ${MAX_SHARDS}`;
  throw new InvalidArgumentError({ message, operation });
}

/** Checks the size and the retention of a `create` option. @throws {InvalidArgumentError} */
export function checkLimits(limits: Limits, operation: string): void {
  for (const [name, value] of Object.entries(limits)) {
    if (value === undefined || (Number.isSafeInteger(value) && value >= 1)) continue;
    const message = `create.${name} is a whole number, 1 or more, not ${value}`;
    throw new InvalidArgumentError({ message, operation });
  }
}

type Limits = Omit<Wanted, "shards">;

/** The settings of what is created. Only a cache has `maxBytes`, and only a stream a retention. */
export interface Wanted {
  readonly shards?: number | undefined;
  readonly maxBytes?: number | undefined;
  readonly retentionMs?: number | undefined;
  readonly retentionBytes?: number | undefined;
}

/** Creates streams and caches for one client. */
export class Creator {
  readonly #core: ClientCore;
  readonly #queries: Queries;
  readonly #access: ControlPlaneAccess | undefined;
  readonly #setUps = new WeakMap<Route, Map<string, Creation>>();
  /** The shard counts that a route's handles have asked for, in order, and the one that it has. */
  readonly #shards = new WeakMap<Route, { readonly wanted: Set<number>; found: number | null }>();
  /** The first limits that a route's handles have asked for. */
  readonly #limits = new WeakMap<Route, Limits>();
  readonly #running = new Map<Promise<unknown>, CallGuard>();
  readonly #turns = new ByteBudget(AT_ONCE);
  /** When a creation last succeeded, on the clock of `CallGuard`. */
  #progressMs = -Infinity;

  /** Creates resources through the control plane at `access`; without it, nothing is created. */
  constructor(core: ClientCore, queries: Queries, access: ControlPlaneAccess | undefined) {
    this.#core = core;
    this.#queries = queries;
    this.#access = access;
  }

  /**
   * Makes calls on `route` first create its stream or cache if that is missing. Concurrent calls
   * share one attempt; after a failure, the next call retries. The first `shards` given counts.
   */
  enable(route: Route, shards?: number): void {
    const counts = this.#shards.get(route) ?? { wanted: new Set<number>(), found: null };
    this.#shards.set(route, counts);
    if (shards !== undefined && !counts.wanted.has(shards) && (counts.found ?? shards) !== shards) {
      // It may have been deleted since, so look again.
      counts.wanted.clear();
      counts.found = null;
      route.isEnsured = false;
      this.#setUps.delete(route);
    }
    if (shards !== undefined) counts.wanted.add(shards);
    this.#warnOfOtherCount(route);
    this.#once(route, async (call) => {
      counts.found = await this.#ensureInTurn(route, {
        shards: [...counts.wanted][0],
        ...this.#limits.get(route),
      }, call);
      this.#warnOfOtherCount(route);
    });
  }

  /** Gives `route` these limits if it is created, unless an earlier handle has any. */
  limit(route: Route, limits: Limits): void {
    if (!this.#limits.has(route) && Object.values(limits).some(Boolean)) {
      this.#limits.set(route, limits);
    }
  }

  /** Creates the stream or cache of `route` if it is missing now; resolves to its shard count. */
  ensureNow(route: Route, wanted: Wanted): Promise<number> {
    return this.#start((call) => this.#ensureInTurn(route, wanted, call));
  }

  #warnOfOtherCount(route: Route): void {
    const { wanted, found } = this.#shards.get(route)!;
    for (const shards of wanted) {
      if (found === null || shards === found) continue;
      this.#core.hooks.optionNames.warnOnce(
        `${route.kind} ${route.resource} exists with ${found} shard(s), so create ignores ` +
          `shards: ${shards}. The count is fixed at creation: for another, use a new name`,
      );
    }
  }

  /**
   * Returns a one-time step that creates the stream of an enabled `route` and then runs `setUp`.
   * Calls with the same `key` share the step.
   */
  withSetUp(route: Route, key: string, setUp: () => Promise<void>): Creation {
    const known = this.#setUps.get(route) ?? new Map<string, Creation>();
    const creation = known.get(key) ?? { ensure: null, isEnsured: false };
    this.#setUps.set(route, known.set(key, creation));
    this.#once(creation, (call) => route.ensure!().then(() => this.#timed(call, setUp)));
    return creation;
  }

  /** Fails the pending attempts to create a missing stream or cache. */
  close(): void {
    for (const guard of this.#running.values()) guard.cancel(clientClosed(operation));
  }

  #once(creation: Creation, work: (guard: CallGuard) => Promise<void>): void {
    let attempt: Promise<void> | null = null;
    creation.ensure ??= () => {
      if (creation.isEnsured) return Promise.resolve();
      return attempt ??= this.#start(work).then(() => void (creation.isEnsured = true))
        .finally(() => attempt = null);
    };
  }

  async #start<Result>(work: (guard: CallGuard) => Promise<Result>): Promise<Result> {
    if (this.#core.closed) throw clientClosed(operation);
    const guard = new CallGuard(operation, {}, Infinity);
    const running = guard.wait(work(guard));
    this.#running.set(running, guard);
    try {
      return await running;
    } finally {
      this.#running.delete(running);
      guard.dispose();
    }
  }

  /** Runs one step of `call` within the request timeout. */
  async #timed<Result>(
    call: CallGuard,
    step: (guard: CallGuard) => Promise<Result>,
  ): Promise<Result> {
    call.check();
    const { signal } = call;
    return await guardedRequest(
      this.#core,
      operation,
      { signal },
      (guard) => guard.wait(step(guard)),
    );
  }

  async #ensureInTurn(route: Route, wanted: Wanted, call: CallGuard): Promise<number> {
    await new Promise<void>((admitted) => {
      if (this.#turns.acquire({ budgetBytes: 1, admitted })) admitted();
    });
    try {
      // Waiting counts toward the timeout only while no other creation succeeds.
      const { requestTimeoutMs } = this.#core.settings;
      const stuckMs = Math.min(call.elapsedMs, call.startedMs + call.elapsedMs - this.#progressMs);
      if (stuckMs >= requestTimeoutMs) {
        const cause = this.#core.hooks.status.error;
        throw timedOut({ operation, resource: route.resource }, call.elapsedMs, cause);
      }
      const found = await this.#timed(call, (guard) => this.#ensure(route, wanted, guard));
      this.#progressMs = call.startedMs + call.elapsedMs;
      return found;
    } finally {
      this.#turns.release(1);
    }
  }

  async #ensure(route: Route, wanted: Wanted, guard: CallGuard): Promise<number> {
    const ask = <Answer>(question: () => Promise<Answer>) =>
      withRetries(this.#core, { operation, resource: route.resource, guard }, question);
    let found = await ask(() => this.#shardCount(route));
    if (found > 0) return found;
    await this.#create(route, wanted, guard);
    const isServed = async () => {
      found = await this.#shardCount(route);
      return found > 0 && await this.#isPlaced(route);
    };
    for (let pauseMs = POLL_MS; !await ask(isServed); pauseMs *= 2) {
      await guard.delay(Math.min(pauseMs, MAX_POLL_MS));
    }
    route.reset();
    return found;
  }

  /** The shard count that a broker reports; 0 if the stream or cache is missing. */
  async #shardCount(route: Route): Promise<number> {
    const { kind, namespace, name } = route;
    try {
      if (kind === "cache") return await this.#queries.cacheShards(namespace, name);
      const routing = await this.#queries.streamRouting(namespace, name, operation);
      route.learnRouting(routing);
      return routing.shards;
    } catch (error) {
      if (!(error instanceof NotFoundError)) throw error;
      // A broker that refused the definition has it already, so creating it cannot help.
      if (error.detail?.["reason"] === "definition_refused") throw error;
      return 0;
    }
  }

  async #isPlaced({ kind, namespace, name }: Route): Promise<boolean> {
    if (!this.#queries.canAsk("shardOwners") || !this.#queries.canAsk("topology")) return true;
    const owners = await this.#queries.shardOwners(kind, namespace, name);
    return owners.length > 0 && owners.every(({ nodeId }) => nodeId);
  }

  async #create(
    { kind, namespace, name, resource }: Route,
    { shards, maxBytes, retentionMs, retentionBytes }: Wanted,
    guard: CallGuard,
  ): Promise<void> {
    if (this.#access === undefined) {
      const message = `${kind} ${resource} does not exist, and this client knows no control ` +
        `plane to create it. On a standalone broker, list the ${kind} in the catalog file` +
        `${kind === "stream" ? " (a queue is a durable stream)" : ""}. ` +
        "Otherwise connect with credentials or with controlPlane";
      const detail = { reason: "no_control_plane" };
      throw new InvalidArgumentError({ message, operation, resource, detail });
    }
    const { rest, close } = controlPlaneLink(this.#core, this.#access, (ms) => guard.delay(ms));
    try {
      const resources = (kind === "stream" ? streamsOver : cachesOver)(rest, namespace);
      const retention = {
        ...retentionMs && { maxAgeSeconds: Math.ceil(retentionMs / 1000) },
        ...retentionBytes && { maxSizeBytes: retentionBytes },
      };
      // Ignore a conflict: another process created the resource first, with other settings.
      const spec = {
        name,
        ...shards !== undefined && { shards },
        ...maxBytes !== undefined && { maxBytes },
        ...(retentionMs ?? retentionBytes) && { retention },
      };
      const create = () => resources.create(spec).catch(ignoring("conflict"));
      if (await create().catch(ignoring("not_found")) !== "not_found") return;
      await namespacesOver(rest).create({ namespace }).catch(ignoring("already_exists"));
      await create();
    } finally {
      close();
    }
  }
}

/**
 * Returns an error handler that resolves with `code` if the control plane failed with that code,
 * and rethrows any other error.
 */
function ignoring(code: string): (error: unknown) => string {
  return (error) => {
    if (error instanceof AdminError && error.code === code) return code;
    throw error;
  };
}
