// The faults that every request is tested against, and what each leaves in doubt. Two scripted
// brokers apply the fault to every request except those that prepare the one under test.

import type { FelixClient } from "@felix/client";
import { connect } from "@felix/client/internal";
import { FEATURE_SHARD_OWNERS, FEATURE_TOPOLOGY, type Message } from "@felix/wire";
import type { BrokerStream } from "./broker_stream.ts";
import { type Script, ScriptedBroker } from "./scripted_broker.ts";
import { sleep } from "./virtual_time.ts";

/** Each fault, and whether a broker may have applied the request. */
export const FAULTS = {
  "refused": false,
  "redirected, then refused": false,
  "above the broker's frame limit": false,
  "lost before sending": false,
  "lost after sending": true,
  "lost once, then refused": true,
  "unanswered": true,
  "aborted in flight": true,
  "closed in flight": true,
} as const;

export type Fault = keyof typeof FAULTS;

/** What became of an operation under a fault. */
export interface Outcome {
  readonly error: unknown;
  /** How often the brokers received the request. */
  readonly received: number;
  /** Whether the request is of a kind that brokers redirect instead of forwarding. */
  readonly wasRedirected: boolean;
  /** Calls of `onRedirect`, and the value of the metric. */
  readonly redirects: readonly [number, number];
}

/** Prepares an operation, and returns the function that runs it. */
export type Prepare = (
  client: FelixClient,
) => Promise<(options: { signal?: AbortSignal }) => Promise<unknown>>;

export const ABORT_REASON = new Error("the caller gave up");
const FEATURES = {
  features: ~(FEATURE_SHARD_OWNERS | FEATURE_TOPOLOGY) >>> 0,
  featuresHigh: 0xffff_ffff,
};
const FORWARDED = /^(cache_(get|put|delete)(_if)?|.*counter_.*|.*_shards|producer_init|extension)$/;

/** Answers a request that prepares others; false leaves it to the broker's memory. */
function prepared(stream: BrokerStream, message: Message): boolean {
  if (message.type === "producer_init") {
    stream.send({ type: "producer_init_ok", request_id: message.request_id, producer_id: 1n });
  } else if (message.type === "deno.job_add") {
    const jobs = message.jobs.map(() => ({ offset: 0n }));
    stream.send({ type: "deno.job_added", request_id: message.request_id, jobs });
  } else if (message.type === "deno.job_get") {
    const jobs = [{ state: "dead", offset: 0n, priority: 0, attempts: 1 }] as const;
    stream.send({ type: "deno.job_page", request_id: message.request_id, jobs });
  } else return false;
  return true;
}

/**
 * Runs an operation under a fault. `isLookup` applies it to requests for shard counts too, and
 * `findsJob` spares the request that finds a job by its id.
 */
export async function underFault(
  fault: Fault,
  prepare: Prepare,
  { isLookup = false, findsJob = false } = {},
): Promise<Outcome> {
  const abort = new AbortController();
  let [isOn, received, wasRedirected, hooked] = [false, 0, false, 0];
  const apply = (stream: BrokerStream, refuse: Refuse, redirect: (() => void) | null) => {
    const isFirst = ++received === 1;
    if (fault === "aborted in flight") abort.abort(ABORT_REASON);
    else if (fault === "closed in flight") void client.close({ drainMs: 0 });
    else if (fault === "lost after sending") void Promise.all([entry.stop(), leader.stop()]);
    else if (fault === "lost once, then refused" && isFirst) stream.connection.close();
    else if (fault === "redirected, then refused" && isFirst) {
      wasRedirected = redirect !== null;
      if (redirect === null) refuse("not_leader", "redirect");
      else redirect();
    } else if (fault === "unanswered") return stream.connection.connection.closed.then(() => true);
    else refuse("forbidden", "fatal");
    return true;
  };
  const script: Script = {
    message(stream, message) {
      const { type } = message;
      if (type === "publish_width" || type.endsWith("_shards") && !(isOn && isLookup)) return false;
      if (!isOn || type === "deno.job_get" && findsJob) return prepared(stream, message);
      const redirect = () =>
        stream.send({ type: "not_leader", node_id: "n2", addr: leader.address, generation: 1n });
      return apply(stream, stream.refuse.bind(stream), FORWARDED.test(type) ? null : redirect);
    },
    publish(stream, { requestId: request_id, producerId }) {
      const reason = { not_leader: { node_id: "n2", addr: leader.address } };
      const redirect = () =>
        stream.send({ type: "publish_refused", request_id, reason, message: "not the leader" });
      const refuse: Refuse = (code, retry) => stream.refusePublish(request_id, code, retry);
      return apply(stream, refuse, producerId ? redirect : null);
    },
  };
  const limit = fault === "above the broker's frame limit" && { maxFrameBytes: 1024 };
  await using entry = await ScriptedBroker.start(script, { ...FEATURES, ...limit });
  await using leader = await ScriptedBroker.start(script, FEATURES);
  await using client = await connect({
    addresses: entry.address,
    tenant: "t1",
    token: "a-token",
    transport: entry.socket.transport,
    reconnect: { backoffMs: 5, maxBackoffMs: 40 },
    requestTimeoutMs: 3000,
    dialTimeoutMs: 100,
    hooks: { onRedirect: () => void hooked++ },
  });
  const run = await prepare(client);
  isOn = true;
  if (fault === "lost before sending") {
    await entry.stop();
    while (client.connections().length > 0) await sleep(1);
  }
  const options = fault === "aborted in flight" ? { signal: abort.signal } : {};
  const error = await run(options).then(() => undefined, (error) => error);
  const redirects = [hooked, Number(client.metrics().redirects)] as const;
  return { error, received, wasRedirected, redirects };
}

type Refuse = (code: "forbidden" | "not_leader", retry: "fatal" | "redirect") => void;
