// Reloads a process's certificates without a restart, checking their files every 30 seconds.
// Invalid files leave the current certificate in use.

import type { Logger } from "../log/logger.ts";
import { labelled } from "../metrics/family.ts";
import type { Family } from "../metrics/family.ts";
import { issuerEndMs } from "./issuer_end.ts";
import { certificateEndMs } from "./key_pair.ts";
import type { KeyPair } from "./key_pair.ts";

const DAY_MS = 86_400_000;
const EVERY_MS = 30_000;
/** Warn when a certificate expires within this time. */
const SOON_MS = 14 * DAY_MS;

/** A listener that presents a certificate. */
export interface CertifiedListener<Shown extends KeyPair = KeyPair> {
  /** The listener's name in logs and metrics. */
  readonly name: string;
  /** The certificate currently in use. */
  readonly shown: Shown;
  /** Loads the current certificate files; throws if they are invalid. */
  read(): Shown | Promise<Shown>;
  /** Presents `next` to new connections. */
  show(next: Shown): void;
}

interface Entry extends CertifiedListener {
  shown: KeyPair;
  endMs: number;
  warnedMs: number;
  /** The last reload error, so that it is logged only once. */
  fault: string | null;
}

/** Reloads the certificates of one process and warns before they expire. */
export class CertificateWatch {
  readonly #log: Logger;
  readonly #wallMs: () => number;
  readonly #entries: Entry[] = [];
  readonly #timer: ReturnType<typeof setInterval>;
  /** Seconds until each certificate expires; negative once it has. */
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

  /** Earliest expiry of a CA that issued a certificate in use; `Infinity` if none is known. */
  get caEndMs(): number {
    return Math.min(
      ...this.#entries.map(({ shown }) =>
        "ca" in shown && typeof shown.ca === "string" ? issuerEndMs(shown.cert, shown.ca) : Infinity
      ),
    );
  }

  /** Starts watching a listener's certificate. */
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

  /** Checks all certificate files now. */
  async look(): Promise<void> {
    for (const entry of this.#entries) {
      await this.#renew(entry);
      this.#warn(entry);
    }
  }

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
      this.#log.info("certificate reloaded", { listener, expires: iso(entry.endMs) });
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
