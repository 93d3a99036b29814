// Translates one moment into each broker's time (spec/backup.md §3.1). Pure. A reading places a
// broker's clock only to within its round trip. Rule: clocks that may agree are taken to agree, so
// a slow network adds no error to a cluster whose clocks are right.

/** How fast a broker's clock may drift from the command's: 500 ppm, which is NTP's limit. */
const DRIFT = 0.0005;
/** A broker's clock may count whole milliseconds. */
const TICK_MICROS = 1000;
/** A clock that has moved by no more than this has not stepped. */
const STEP_MICROS = 10_000;
/** Clocks that differ by more than this must be corrected at least as exactly. */
const MAX_ERROR_MICROS = 100_000;

/** A broker's time, which it read between two times of the command's monotonic clock. */
export interface Reading {
  readonly nowMicros: number;
  readonly askedMs: number;
  readonly answeredMs: number;
}

/** The least and the most by which a clock can be ahead of the command's monotonic clock. */
interface Range {
  readonly low: number;
  readonly high: number;
}

/** What the readings since its last step show of a broker's clock. */
interface Known {
  /** The readings that give the tightest `low` and `high`. */
  readonly lowest: Reading;
  readonly highest: Reading;
  /** The latest time that the broker has reported, or that a record copied from it has. */
  readonly latestMicros: number;
}

/** Brokers whose clocks may agree. */
interface Group {
  readonly members: Map<string, Known>;
  /** The estimate of how far they are ahead of the command's monotonic clock. */
  offsetMicros: number;
}

/** The readings of one pass, by broker's address. */
export class BrokerClocks {
  readonly #previous: ReadonlyMap<string, Known>;
  readonly #known = new Map<string, Known>();

  /** Builds on the readings of the `previous` pass, for the brokers that answer again. */
  constructor(previous?: BrokerClocks) {
    this.#previous = previous === undefined ? new Map() : previous.#known;
  }

  read(broker: string, reading: Reading): void {
    const atMs = reading.answeredMs;
    const fresh = onlyReading(reading);
    const own = rangeOf(fresh, atMs);
    const earlier = this.#known.get(broker) ?? this.#previous.get(broker) ?? fresh;
    const range = rangeOf(earlier, atMs);
    this.#known.set(
      broker,
      gapOf(range, own) > 0 ? fresh : {
        lowest: own.low >= range.low ? reading : earlier.lowest,
        highest: own.high <= range.high ? reading : earlier.highest,
        latestMicros: Math.max(earlier.latestMicros, reading.nowMicros),
      },
    );
  }

  /** Notes the append time of a record that has been copied from `broker`, after its reading. */
  copied(broker: string, micros: number): void {
    const known = this.#known.get(broker)!;
    this.#known.set(broker, { ...known, latestMicros: Math.max(known.latestMicros, micros) });
  }

  /** A moment that is no earlier than any reading or copied record. `atMs` is monotonic. */
  moment(atMs: number): Moment {
    return new Moment(groupsOf(this.#known, atMs));
  }

  /** Whether two clocks clearly differ, and `moment` may have corrected them too inexactly. */
  castDoubtOn(moment: Moment, atMs: number): boolean {
    const clocks = Array.from(this.#known, ([broker, known]) => {
      return { ...rangeOf(known, atMs), assumed: moment.offsetOf(broker) };
    });
    return clocks.some((one) =>
      clocks.some((other) => {
        const errorMicros = (one.high - one.assumed) - (other.low - other.assumed);
        return gapOf(one, other) > MAX_ERROR_MICROS && errorMicros > MAX_ERROR_MICROS;
      })
    );
  }
}

/** The moment at which a pass cuts the logs. */
export class Moment {
  /** The largest first. A broker without a reading is taken to agree with that group. */
  readonly #groups: readonly Group[];
  /** On the command's monotonic clock. */
  readonly #micros: number;

  constructor(groups: readonly Group[]) {
    this.#groups = groups.toSorted((one, other) => other.members.size - one.members.size);
    const latest = groups.flatMap(({ members, offsetMicros }) =>
      Array.from(members.values(), ({ latestMicros }) => latestMicros - offsetMicros)
    );
    this.#micros = Math.max(...latest);
  }

  offsetOf(broker: string): number {
    return (this.#groupOf(broker) ?? this.#groups[0])?.offsetMicros ?? 0;
  }

  /** The moment on a broker's clock; `Infinity` if `reading` shows that this is not known. */
  microsOn(broker: string, reading: Reading): number {
    const known = this.#groupOf(broker)?.members.get(broker);
    if (known === undefined) return Infinity;
    const atMs = reading.answeredMs;
    const movedMicros = gapOf(rangeOf(known, atMs), rangeOf(onlyReading(reading), atMs));
    if (movedMicros > STEP_MICROS) return Infinity;
    return this.#micros + this.offsetOf(broker);
  }

  /** How far the brokers' clocks may be before the moment; negative once all have passed it. */
  remainingMs(monotonicMs: number): number {
    return Math.max(...this.#groups.map(({ members, offsetMicros }) => {
      const low = Math.max(...members.values().map((known) => rangeOf(known, monotonicMs).low));
      return (this.#micros + offsetMicros) / 1000 - Math.floor(monotonicMs + low / 1000);
    }));
  }

  #groupOf(broker: string): Group | undefined {
    return this.#groups.find(({ members }) => members.has(broker));
  }
}

function onlyReading(reading: Reading): Known {
  return { lowest: reading, highest: reading, latestMicros: reading.nowMicros };
}

/**
 * The best estimate of a clock's offset. A broker reads its clock after the slow part of its
 * answer, and the way back takes about as long from every broker.
 */
function estimateOf({ lowest }: Known): number {
  return Math.round(lowest.nowMicros - lowest.answeredMs * 1000);
}

function rangeOf(known: Known, atMs: number): Range {
  const { lowest, highest } = known;
  const driftSince = ({ askedMs }: Reading) => (atMs - askedMs) * 1000 * DRIFT;
  return {
    low: estimateOf(known) - driftSince(lowest),
    high: highest.nowMicros + TICK_MICROS - highest.askedMs * 1000 + driftSince(highest),
  };
}

/** The least by which two clocks differ; not positive if they may agree. */
function gapOf(one: Range, other: Range): number {
  return Math.max(one.low - other.high, other.low - one.high);
}

/** Divides the brokers into as few groups as possible whose ranges have a point in common. */
function groupsOf(all: ReadonlyMap<string, Known>, atMs: number): Group[] {
  const clocks = Array.from(all, ([broker, known]) => ({ broker, known, ...rangeOf(known, atMs) }))
    .sort((one, other) => one.high - other.high);
  const groups: (Group & { readonly high: number })[] = [];
  for (const { broker, known, low, high } of clocks) {
    const group = groups.findLast((each) => low <= each.high);
    if (group === undefined) {
      groups.push({ members: new Map([[broker, known]]), offsetMicros: estimateOf(known), high });
    } else {
      group.members.set(broker, known);
      group.offsetMicros = Math.max(group.offsetMicros, estimateOf(known));
    }
  }
  return groups;
}
