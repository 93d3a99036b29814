// `{ create: true }`: creates a missing stream or cache through the control plane, and waits until
// brokers serve it (spec/client.md §19). An existing stream or cache is left unchanged, and needs
// no create permission. Each handle is refused by the settings that it names itself.

import { AdminError } from "../admin/http/admin_error.ts";
import { cachesOver } from "../admin/caches.ts";
import { createQueue, streamsOver } from "../admin/streams.ts";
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
import { retentionOf } from "../jobs/queue_settings.ts";
import type { QueueOptions, QueueRetention } from "../jobs/queue_types.ts";
import type { Queries } from "../routing/queries.ts";
import type { Creation, Route } from "../routing/route.ts";
import { checkShards, compareLimits, compareShards, secondsOf, wantedOf } from "./wanted.ts";
import type { Wanted } from "./wanted.ts";

const operation = "create";
/** The pause between two polls for a new resource doubles from the first value to the second. */
const POLL_MS = 25;
const MAX_POLL_MS = 400;
/**
 * Maximum concurrent creations. Each has a connection to the control plane and polls a broker, so
 * hundreds at once would keep both from making the resources.
 */
const AT_ONCE = 32;

/** What the handles of one stream or cache have asked for. */
interface Asked {
  /** The first value of each setting. It is a queue only if every handle is a queue's. */
  wanted: Wanted;
  /** The creations of the handles that name settings, by those settings. */
  readonly creations: Map<string, Creation>;
}

/** Creates streams and caches for one client. */
export class Creator {
  readonly #core: ClientCore;
  readonly #queries: Queries;
  readonly #access: ControlPlaneAccess | undefined;
  readonly #asked = new WeakMap<Route, Asked>();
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
   * The step that the calls of a stream, cache or counter handle wait for, if it has `create`.
   * Concurrent calls share one attempt. After a failure, the next call tries again.
   * @throws {InvalidArgumentError} `create` is not valid
   */
  ofHandle(route: Route, create: boolean | Wanted | undefined): Creation | undefined {
    if (create === undefined || create === false) return undefined;
    const wanted = wantedOf(route.kind, create);
    const asked = this.#enable(route, wanted);
    if (create === true) return route;
    const { shards: _, ...limits } = wanted;
    return this.#creation(route, asked, wanted, "", async (guard) => {
      if (Object.keys(limits).length === 0) return;
      const call = { operation, resource: route.resource, guard };
      const ask = () => this.#queries.limits(route.kind, route.namespace, route.name);
      const found = await withRetries(this.#core, call, ask);
      if (found !== null) compareLimits(this.#core.settings.tenant, route, wanted, found);
    });
  }

  /**
   * Like `ofHandle`, for the queue of `group`. `ensureRetention` runs once the stream exists, if
   * `create` names a retention.
   * @throws {InvalidArgumentError} `create` is not valid
   */
  ofQueue(
    route: Route,
    group: string,
    create: QueueOptions["create"],
    ensureRetention: (retention: QueueRetention) => Promise<void>,
  ): Creation | undefined {
    if (create === undefined || create === false) return undefined;
    if (create !== true && Object(create) !== create) {
      const message = "create is true or false, or { shards, retentionMs, deadRetentionMs }";
      throw new InvalidArgumentError({ message, operation: "queue" });
    }
    const { shards, ...rest } = create === true ? {} : create;
    const jobRetention = retentionOf(rest, "queue");
    checkShards(shards, "queue");
    const wanted = { ...shards !== undefined && { shards }, jobRetention };
    const asked = this.#enable(route, wanted);
    const isNamed = Object.keys(jobRetention).length > 0;
    return this.#creation(route, asked, wanted, isNamed ? group : "", async () => {
      if (isNamed) await ensureRetention(jobRetention);
    });
  }

  /** Creates the stream or cache of `route` if it is missing now; resolves to its shard count. */
  ensureNow(route: Route, wanted: Wanted): Promise<number> {
    return this.#start((call) => this.#ensureInTurn(route, wanted, call));
  }

  /** Makes calls on `route` first create its stream or cache if that is missing. */
  #enable(route: Route, wanted: Wanted): Asked {
    const asked = this.#asked.get(route) ?? { wanted, creations: new Map() };
    this.#asked.set(route, asked);
    const jobRetention = wanted.jobRetention && asked.wanted.jobRetention;
    asked.wanted = { ...wanted, ...asked.wanted, jobRetention };
    this.#once(route, async (call) => void await this.#ensureInTurn(route, asked.wanted, call));
    return asked;
  }

  /** The step that creates with `wanted`, compares the shard count, and then runs `check`. */
  #creation(
    route: Route,
    asked: Asked,
    wanted: Wanted,
    group: string,
    check: (guard: CallGuard) => Promise<void>,
  ): Creation {
    const key = JSON.stringify([group, wanted]);
    const creation = asked.creations.get(key) ?? { ensure: null, isEnsured: false };
    asked.creations.set(key, creation);
    this.#once(creation, async (call) => {
      const shards = await this.#ensureInTurn(route, { ...asked.wanted, ...wanted }, call);
      route.isEnsured = true;
      compareShards(route, wanted, shards);
      await this.#timed(call, check);
    });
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
    { shards, maxBytes, retentionMs, retentionBytes, jobRetention }: Wanted,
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
        ...retentionMs && { maxAgeSeconds: secondsOf(retentionMs) },
        ...retentionBytes && { maxSizeBytes: retentionBytes },
      };
      // Ignore a conflict: another process created the resource first, with other settings.
      const spec = {
        name,
        ...shards !== undefined && { shards },
        ...maxBytes !== undefined && { maxBytes },
        ...(retentionMs ?? retentionBytes) && { retention },
      };
      const send = (): Promise<unknown> =>
        jobRetention ? createQueue(rest, namespace, spec, jobRetention) : resources.create(spec);
      const create = () => send().catch(ignoring("conflict"));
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
