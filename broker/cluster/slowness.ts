// Finds a slow disk and slow links for a broker's health report (spec/controlplane.md §7.8). Both
// work from periodic samples, so that writes cost nothing more, and one slow sample is not enough.

/** An fsync or a link is slow from this delay on. */
const SLOW_MS = 500;
/** Samples that are retained, and how many of them must have found an fsync running. */
const DISK_SAMPLES = { retained: 40, busy: 8 };
/** How long a segment roll or a slow read is expected to recur. */
const DISK_USE_MS = 600_000;
/** A link is slow once its delay has been high for this long, until samples stop for as long. */
const LINK_MS = 5000;
/** The control plane accepts this many links in a report. */
const MAX_LINKS = 64;

/** Counts of running and completed fsyncs. */
export interface Syncs {
  readonly pending: number;
  readonly completed: number;
}

/** Estimates the duration of recent fsyncs by Little's law. */
export class SlowDisk {
  readonly #samples: Syncs[] = [];

  constructor(readonly intervalMs: number) {}

  /** Call it every `intervalMs`. */
  sample({ pending, completed }: Syncs): void {
    if (this.#samples.push({ pending, completed }) > DISK_SAMPLES.retained) this.#samples.shift();
  }

  /** The mean duration of an fsync if that is slow; otherwise `undefined`. */
  get fsyncMs(): number | undefined {
    const busy = this.#samples.filter(({ pending }) => pending > 0);
    if (busy.length < DISK_SAMPLES.busy) return undefined;
    const waitedMs = this.intervalMs * busy.reduce((sum, { pending }) => sum + pending, 0);
    const last = this.#samples.at(-1)!;
    const meanMs = waitedMs / (last.completed + last.pending - this.#samples[0]!.completed);
    return meanMs >= SLOW_MS ? Math.round(meanMs) : undefined;
  }
}

/** Whether requests wait for the disk even without an fsync of their own. */
export class DiskUse {
  #count: number | null = null;
  #idleMs = Infinity;

  constructor(readonly intervalMs: number) {}

  /** Call it every `intervalMs`, with the number of segment rolls and slow reads so far. */
  sample(count: number): void {
    this.#idleMs = count === (this.#count ?? count) ? this.#idleMs + this.intervalMs : 0;
    this.#count = count;
  }

  get isRecent(): boolean {
    return this.#idleMs < DISK_USE_MS;
  }
}

/** A link in a health report. */
export interface SlowLink {
  readonly node_id: string;
  readonly delay_ms: number;
}

/** Tracks the peers whose delay stays high. */
export class SlowLinks {
  readonly #slow = new Map<string, { sinceMs: number; lastMs: number; delayMs: number }>();

  sample(node: string, delayMs: number, nowMs: number): void {
    if (delayMs < SLOW_MS) {
      this.#slow.delete(node);
      return;
    }
    const sinceMs = this.#slow.get(node)?.sinceMs ?? nowMs;
    this.#slow.set(node, { sinceMs, lastMs: nowMs, delayMs });
  }

  list(nowMs: number): SlowLink[] {
    const links: SlowLink[] = [];
    for (const [node_id, { sinceMs, lastMs, delayMs }] of this.#slow) {
      if (nowMs - lastMs > LINK_MS) this.#slow.delete(node_id);
      else if (lastMs - sinceMs >= LINK_MS) links.push({ node_id, delay_ms: Math.round(delayMs) });
    }
    return links.slice(0, MAX_LINKS);
  }
}
