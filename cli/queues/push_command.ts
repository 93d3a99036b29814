// `felix push`: a worker that posts each job to a URL, signed as Standard Webhooks specifies
// (spec/http.md §9). Rule: a job is completed only by a 2xx response.

import { JOB_LIMITS } from "@felix/wire";
import { createHash, createHmac } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { GroupWorker, Job, Verdict } from "@felix/client";
import { FALLBACK_BACKOFF, fromJson, fromUtf8 } from "@felix/client/internal";
import type { RunningJob } from "@felix/client/internal";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";
import { visible } from "../output/visible_text.ts";
import { GROUP, queueOf } from "./job_commands.ts";
import { type Endpoint, endpointOf, Throttle } from "./push_endpoint.ts";

const DEFAULT_TIMEOUT_MS = 30_000;
/** With `DEFAULT_BACKOFF`, whose delays grow to an hour on average, these last over three days. */
const DEFAULT_ATTEMPTS = 100;
const DEFAULT_BACKOFF = { baseMs: 1000, maxMs: 7_200_000 };
/** How long a response's body may take after its status. */
const MAX_BODY_MS = 5000;
const RETRY_AFTER_MS = { least: 1000, most: 86_400_000 };
/** Format of a signing secret: `whsec_` followed by 24 to 64 bytes in base64. */
const SECRET = /^whsec_([A-Za-z0-9+/]{32,86}={0,2})$/;

/** Where and how jobs are posted. */
interface Target {
  readonly endpoint: Endpoint;
  readonly keys: readonly Uint8Array[];
  readonly queue: string;
  readonly timeoutMs: number;
  /** Called with each response's status, and the delay that its `Retry-After` asks for. */
  onResponse(status: number, delayMs: number | null): void;
}

/** The endpoint's response was not 2xx, so the job is not completed. */
class PushFailed extends Error {
  override readonly name = "PushFailed";

  constructor(readonly verdict: Verdict, message: string) {
    super(message);
  }
}

export const PUSH_COMMAND: Command = {
  name: "push",
  takes: "QUEUE URL",
  summary: "Post each job to a URL as a signed webhook, until stopped",
  flags: {
    "secret-file": { takes: "FILE", summary: "signing secrets, one `whsec_…` a line; required" },
    concurrency: { takes: "N", summary: "requests at once; default 8" },
    attempts: { takes: "N", summary: "attempts at most; default the job's or queue's, else 100" },
    "request-timeout-ms": { takes: "MS", summary: "time for a response; default 30000" },
    ...GROUP,
  },
  examples: ["push mail https://app.example/hooks/mail --secret-file mail.secret"],
  async run(call): Promise<void> {
    const url = URL.parse(call.args[1]!);
    if (!/^https?:$/.test(url?.protocol ?? "")) {
      usageError("URL must begin with https:// or http://");
    }
    const keys = await signingKeys(call);
    const attempts = call.flags.count("attempts");
    if (attempts === 0) usageError("--attempts must be at least 1");
    await using client = await call.connect();
    const queue = queueOf(client, call);
    const timeoutMs = call.flags.count("request-timeout-ms") ?? DEFAULT_TIMEOUT_MS;
    const stopped = new AbortController();
    const throttle = new Throttle();
    let worker: GroupWorker;
    const target: Target = {
      endpoint: endpointOf(url!),
      keys,
      queue: queue.name,
      timeoutMs,
      onResponse(status, delayMs) {
        const isPause = throttle.note(status, delayMs, Date.now());
        if (isPause) void worker.stop();
        if (isPause || (status === 503 && delayMs !== null)) {
          const until = new Date(isPause ? throttle.untilMs : Date.now() + delayMs!).toISOString();
          call.host.err(
            `status ${status}: ${isPause ? "all jobs wait" : "a job waits"} until ${until}\n`,
          );
        }
      },
    };
    const options = {
      concurrency: call.flags.count("concurrency") ?? 8,
      timeoutMs,
      retry: { maxAttempts: attempts ?? DEFAULT_ATTEMPTS },
      [FALLBACK_BACKOFF]: DEFAULT_BACKOFF,
      onError(error: unknown, job: Job): Verdict {
        const text = `job ${job.id}, attempt ${job.attempts}: ${(error as Error).message}`;
        call.host.err(`${visible(text)}\n`);
        if (job.attempts >= (attempts ?? Infinity)) return "deadLetter";
        // A nack leaves the limit to the broker, which knows the job's and the queue's.
        return error instanceof PushFailed ? error.verdict : "nack";
      },
    };
    const forget = call.host.onStop?.(() => {
      stopped.abort();
      void worker.stop();
    });
    try {
      // During a pause there is no worker, so the jobs stay in the queue and use no attempts.
      while (!stopped.signal.aborted) {
        worker = queue.work((job) => post(target, job), options);
        await worker.done;
        const pauseMs = Math.max(0, throttle.untilMs - Date.now());
        await sleep(pauseMs, undefined, { signal: stopped.signal }).catch(() => {});
      }
    } finally {
      forget?.();
    }
  },
};

async function signingKeys({ flags, host }: Call): Promise<Uint8Array[]> {
  const path = flags.text("secret-file");
  const advice = 'make one with: echo "whsec_$(openssl rand -base64 32)" > FILE';
  if (path === undefined) return usageError(`--secret-file is missing; ${advice}`);
  return fromUtf8(await host.readFile(path)).trim().split(/\s+/).map((line) => {
    const base64 = SECRET.exec(line)?.[1] ??
      usageError(`${path} holds no signing secret; ${advice}`);
    return Uint8Array.fromBase64(base64);
  });
}

/** The value of `webhook-signature`. */
function signatureOf(
  keys: readonly Uint8Array[],
  id: string,
  timestamp: string,
  body: Uint8Array,
): string {
  const sign = (key: Uint8Array) =>
    createHmac("sha256", key).update(`${id}.${timestamp}.`).update(body).digest("base64");
  return keys.map((key) => `v1,${sign(key)}`).join(" ");
}

async function post(
  { endpoint, keys, queue, timeoutMs, onResponse }: Target,
  job: Job<Uint8Array>,
): Promise<Uint8Array | undefined> {
  const deadlineMs = Date.now() + ((job as RunningJob<Uint8Array>).meta.timeoutMs ?? timeoutMs);
  const { data: body, name } = job;
  // Derive the message id from the job's id, ref and body together: a job id can be reused, and so
  // can a ref once the queue is recreated.
  const { bareNames } = job as RunningJob<Uint8Array>;
  const hash = createHash("sha256").update(JSON.stringify([queue, ...bareNames])).update(body);
  const id = `msg_${hash.digest("hex").slice(0, 32)}`;
  const timestamp = `${Math.floor(Date.now() / 1000)}`;
  const response = await fetch(endpoint.url, {
    method: "POST",
    headers: {
      ...endpoint.headers,
      "content-type": isJson(body) ? "application/json" : "application/octet-stream",
      "webhook-id": id,
      "webhook-timestamp": timestamp,
      "webhook-signature": signatureOf(keys, id, timestamp, body),
      "felix-job-id": encodeURIComponent(job.id),
      ...name !== undefined && { "felix-job-name": encodeURIComponent(name) },
      "felix-attempt": `${job.attempts}`,
    },
    body: body as Uint8Array<ArrayBuffer>,
    redirect: "manual",
    signal: job.signal,
  }).catch(({ message, cause }: Error) => {
    // Drop the original error, which names the URL.
    const reason = cause instanceof Error ? `${message}: ${cause.message}` : message;
    throw new PushFailed("nack", endpoint.redact(reason));
  });
  const { ok, status, headers } = response;
  const delayMs = retryAfterMs(headers.get("retry-after"), Date.now());
  onResponse(status, delayMs);
  // The status has decided the outcome, so a slow body must not run into the job's timeout.
  const bodyMs = Math.min(MAX_BODY_MS, (deadlineMs - Date.now()) / 2);
  const { text, isWhole } = await startOf(response, bodyMs);
  if (ok) {
    const result = new TextEncoder().encode(text);
    return isWhole && isJson(result) ? result : undefined;
  }
  if (delayMs !== null && (status === 429 || status === 503)) await job.retryAfter(delayMs);
  const verdict = status === 410 ? "deadLetter" : delayMs === null ? "nack" : { nack: { delayMs } };
  throw new PushFailed(verdict, `status ${status} ${endpoint.redact(text).slice(0, 200)}`.trim());
}

/** The delay that `Retry-After` asks for, as seconds or a date; `null` if it is neither. */
export function retryAfterMs(header: string | null, nowMs: number): number | null {
  const text = header ?? "";
  const ms = /^\d+$/.test(text)
    ? 1000 * Number(text)
    : /GMT$/.test(text)
    ? Date.parse(text) - nowMs
    : NaN;
  return Number.isNaN(ms)
    ? null
    : Math.min(Math.max(ms, RETRY_AFTER_MS.least), RETRY_AFTER_MS.most);
}

/**
 * Reads a response body until it exceeds the job result limit, ends, fails or has taken `maxMs`.
 * `isWhole` is false if the body has failed or is late.
 */
async function startOf(
  { body }: Response,
  maxMs: number,
): Promise<{ text: string; isWhole: boolean }> {
  let text = "";
  let isWhole = true;
  if (body === null) return { text, isWhole };
  const reader = body.getReader();
  const decoder = new TextDecoder();
  const cancel = () => reader.cancel().catch(() => {});
  const timer = setTimeout(() => {
    isWhole = false;
    void cancel();
  }, maxMs);
  try {
    while (text.length <= JOB_LIMITS.resultBytes) {
      const { done, value } = await reader.read();
      if (done) break;
      text += decoder.decode(value, { stream: true });
    }
  } catch {
    isWhole = false;
  }
  clearTimeout(timer);
  await cancel();
  return { text, isWhole };
}

function isJson(body: Uint8Array): boolean {
  try {
    return fromJson(body) !== undefined;
  } catch {
    return false;
  }
}
