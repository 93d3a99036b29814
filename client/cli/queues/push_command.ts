// `felix push`: a worker that posts each job to a URL, signed as Standard Webhooks specifies
// (spec/http.md §9). Rule: a job is completed only by a 2xx response.

import { JOB_LIMITS } from "@felix/wire";
import { createHash, createHmac } from "node:crypto";
import { fromUtf8 } from "../../internal/bytes.ts";
import type { Job } from "../../jobs/queue_types.ts";
import type { Verdict } from "../../groups/worker/worker_types.ts";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";
import { visible } from "../output/visible_text.ts";
import { GROUP, queueOf } from "./job_commands.ts";

const DEFAULT_TIMEOUT_MS = 30_000;
const RETRY_AFTER_MS = { least: 1000, most: 86_400_000 };
/** Format of a signing secret: `whsec_` followed by 24 to 64 bytes in base64. */
const SECRET = /^whsec_([A-Za-z0-9+/]{32,86}={0,2})$/;

/** The endpoint's response was not 2xx, so the job is not completed. */
class PushFailed extends Error {
  override readonly name = "PushFailed";

  constructor(readonly verdict: Verdict | undefined, message: string) {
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
    await using client = await call.connect();
    const queue = queueOf(client, call);
    const worker = queue.work((job) => post(url!, keys, queue.name, job), {
      concurrency: call.flags.count("concurrency") ?? 8,
      timeoutMs: call.flags.count("request-timeout-ms") ?? DEFAULT_TIMEOUT_MS,
      onError(error, { id, attempts }) {
        const { message, cause } = error as Error;
        const reason = cause instanceof Error ? `${message}: ${cause.message}` : message;
        call.host.err(`${visible(`job ${id}, attempt ${attempts}: ${reason}`)}\n`);
        return error instanceof PushFailed ? error.verdict : undefined;
      },
    });
    const forget = call.host.onStop?.(() => void worker.stop());
    await worker.done.finally(forget);
  },
};

async function signingKeys({ flags, host }: Call): Promise<Uint8Array[]> {
  const path = flags.text("secret-file");
  const advice = 'make one with: echo "whsec_$(openssl rand -base64 32)" > FILE';
  if (path === undefined) return usageError(`--secret-file is missing; ${advice}`);
  return fromUtf8(await host.readFile(path)).trim().split(/\s+/).map((line) => {
    const base64 = SECRET.exec(line)?.[1] ??
      usageError(`${path} holds no signing secret; ${advice}`);
    return Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0));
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
  url: URL,
  keys: readonly Uint8Array[],
  queue: string,
  job: Job<Uint8Array>,
): Promise<Uint8Array | undefined> {
  const { data: body, name } = job;
  // Derive the message id from the job's id, ref and body together: a job id can be reused, and so
  // can a ref once the queue is recreated.
  const hash = createHash("sha256").update(JSON.stringify([queue, job.ref, job.id])).update(body);
  const id = `msg_${hash.digest("hex").slice(0, 32)}`;
  const timestamp = `${Math.floor(Date.now() / 1000)}`;
  const response = await fetch(url, {
    method: "POST",
    headers: {
      "content-type": isJson(fromUtf8(body)) ? "application/json" : "application/octet-stream",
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
  });
  const { ok, status, headers } = response;
  const text = await startOf(response);
  if (ok) return isJson(text) ? new TextEncoder().encode(text) : undefined;
  const delayMs = retryAfterMs(headers.get("retry-after"), Date.now());
  if (delayMs !== null && (status === 429 || status === 503)) await job.retryAfter(delayMs);
  const verdict = status === 410
    ? "deadLetter"
    : delayMs === null
    ? undefined
    : { nack: { delayMs } };
  throw new PushFailed(verdict, `status ${status} ${text.slice(0, 200)}`.trim());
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

/** Reads a response body until it exceeds the job result limit, ends or fails. */
async function startOf({ body }: Response): Promise<string> {
  const decoder = new TextDecoder();
  let text = "";
  try {
    for await (const chunk of body ?? []) {
      text += decoder.decode(chunk, { stream: true });
      if (text.length > JOB_LIMITS.resultBytes) break;
    }
  } catch {
    // Ignore the read error: the status code has already decided the outcome.
  }
  return text;
}

function isJson(text: string): boolean {
  try {
    return JSON.parse(text) !== undefined;
  } catch {
    return false;
  }
}
