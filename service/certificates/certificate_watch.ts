// The certificates that a process shows, over its whole life: files are looked at again every 30
// seconds, and what they hold is shown without a restart. Rule: what cannot be used changes
// nothing.

import type { Logger } from "../log/logger.ts";
import { labelled } from "../metrics/family.ts";
import type { Family } from "../metrics/family.ts";
import { issuerEndMs } from "./issuer_end.ts";
import { certificateEndMs } from "./key_pair.ts";
import type { KeyPair } from "./key_pair.ts";

const DAY_MS = 86_400_000;
const EVERY_MS = 30_000;
/** From then on somebody should know. */
const SOON_MS = 14 * DAY_MS;

/** A listener that shows a certificate. */
export interface CertifiedListener<Shown extends KeyPair = KeyPair> {
  /** What the log and the metrics call it. */
  readonly name: string;
  /** What it shows so far. */
  readonly shown: Shown;
  /** What it should show now. Throws when that cannot be used. */
  read(): Shown | Promise<Shown>;
  /** Has whoever connects from now on see `next`. */
  show(next: Shown): void;
}

interface Entry extends CertifiedListener {
  shown: KeyPair;
  endMs: number;
  warnedMs: number;
  /** Why the last look failed: it is said once. */
  fault: string | null;
}

/** Keeps the certificates of one process. */
export class CertificateWatch {
  readonly #log: Logger;
  readonly #wallMs: () => number;
  readonly #entries: Entry[] = [];
  readonly #timer: ReturnType<typeof setInterval>;
  /** How long each of them holds; below 0: it has ended. */
  readonly family: Family = labelled(
    "felix_certificate_expires_in_seconds",
    "Seconds until a listener's certificate expires",
    "listener",
    () => this.#entries.map(({ name, endMs }) => [name, (endMs - this.#wallMs()) / 1000] as const),
    "gauge",
  );

  constructor(log: Logger, wallMs: () => number = () => Date.now()) {
    this.#log = log;
    this.#wallMs = wallMs;
    this.#timer = setInterval(() => this.look(), EVERY_MS);
    Deno.unrefTimer(this.#timer);
  }

  /** The listener whose certificate expires first, and when; `undefined` if there is none. */
  get firstToExpire(): { readonly listener: string; readonly endMs: number } | undefined {
    const [first] = this.#entries.toSorted((one, other) => one.endMs - other.endMs);
    return first && { listener: first.name, endMs: first.endMs };
  }

  /** When the first CA expires that issued a certificate in use; `Infinity` if none is known. */
  get caEndMs(): number {
    return Math.min(
      ...this.#entries.map(({ shown }) =>
        "ca" in shown && typeof shown.ca === "string" ? issuerEndMs(shown.cert, shown.ca) : Infinity
      ),
    );
  }

  /** Looks after one more listener. */
  add<Shown extends KeyPair>(listener: CertifiedListener<Shown>): void {
    const { name, shown } = listener;
    const entry: Entry = {
      name,
      shown,
      read: () => listener.read(),
      show: (next) => listener.show(next as Shown),
      endMs: certificateEndMs(shown.cert),
      warnedMs: -Infinity,
      fault: null,
    };
    this.#entries.push(entry);
    this.#warn(entry);
  }

  /** Looks now. */
  async look(): Promise<void> {
    for (const entry of this.#entries) {
      await this.#renew(entry);
      this.#warn(entry);
    }
  }

  /** Looks no more. */
  close(): void {
    clearInterval(this.#timer);
  }

  async #renew(entry: Entry): Promise<void> {
    const { name: listener } = entry;
    try {
      const next = await entry.read();
      entry.fault = null;
      if (JSON.stringify(next) === JSON.stringify(entry.shown)) return;
      entry.show(next);
      entry.shown = next;
      entry.endMs = certificateEndMs(next.cert);
      entry.warnedMs = -Infinity;
      this.#log.info("shows a new certificate", { listener, expires: iso(entry.endMs) });
    } catch (error) {
      if (entry.fault === String(error)) return;
      entry.fault = String(error);
      const code = "bad_certificate";
      this.#log.error("a new certificate cannot be used; the one before stays", {
        listener,
        code,
        error,
      });
    }
  }

  #warn(entry: Entry): void {
    const { name: listener, endMs, warnedMs } = entry;
    const now = this.#wallMs();
    if (endMs - now > SOON_MS || now - warnedMs < DAY_MS) return;
    entry.warnedMs = now;
    const what = endMs > now ? "ends soon" : "has ended";
    this.#log.warn(`a certificate ${what}; replace its files`, { listener, expires: iso(endMs) });
  }
}

function iso(ms: number): string {
  return new Date(ms).toISOString();
}
