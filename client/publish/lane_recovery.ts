// Keeps a shard's publishes in call order through an outage (spec/client.md §13.2). Rule: only the
// earliest call, the probe, is sent until a leader answers it. Of several in flight, a new leader
// could take a later one just after an earlier one was refused. Pure.

interface Numbered {
  readonly work: { readonly sequence: number; readonly ack: number };
}

export class LaneRecovery<Call extends Numbered> {
  /** The calls that wait for the probe. */
  readonly held = new Set<Call>();

  constructor(public probe: Call) {}

  /** Holds `call` back, unless it is the probe or is never sent again. Returns whether it did. */
  holds(call: Call): boolean {
    if (call === this.probe || call.work.ack === 0) return false;
    this.held.add(call);
    return true;
  }

  /** Makes the earliest call that waits the probe. Returns false if none waits. */
  promote(): boolean {
    let earliest: Call | undefined;
    for (const call of this.held) {
      if (call.work.sequence < (earliest?.work.sequence ?? Infinity)) earliest = call;
    }
    if (earliest === undefined) return false;
    this.probe = earliest;
    return this.held.delete(earliest);
  }

  inCallOrder(): Call[] {
    return [...this.held].sort((one, other) => one.work.sequence - other.work.sequence);
  }
}
