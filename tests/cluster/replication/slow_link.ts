// A UDP proxy in front of a broker's peer port (spec/cluster-tests.md §2.2). It delays inbound
// datagrams from all senders or from one, in order as long as the delay is unchanged. Replies are
// not delayed.

const MAX_BYTES = 65_507;

export class SlowLink implements Disposable {
  /** Delay of inbound datagrams in milliseconds. */
  delayMs = 0;
  /** Delay by sender address; `Infinity` drops the datagrams. */
  readonly delaysMs = new Map<string, number>();
  /** Share of the datagrams that are lost, in both directions. */
  lostShare = 0;
  /** Number of datagrams that were delayed or dropped. */
  disturbed = 0;
  readonly #target: Deno.NetAddr;
  readonly #front = listen();
  /** One upstream socket per sender, so that replies can be routed back. */
  readonly #ways = new Map<string, Deno.DatagramConn>();
  /** Timers of delayed datagrams. */
  readonly #timers = new Set<ReturnType<typeof setTimeout>>();

  /** Starts a proxy to `port`, the broker's real peer port. */
  constructor(port: number) {
    this.#target = { transport: "udp", hostname: "127.0.0.1", port };
    void receive(this.#front, (bytes, sender) => this.#forward(bytes, sender));
  }

  /** The proxy's port, which other brokers dial. */
  get port(): number {
    return portOf(this.#front);
  }

  #isLost(): boolean {
    const isLost = Math.random() < this.lostShare;
    if (isLost) this.disturbed++;
    return isLost;
  }

  #forward(bytes: Uint8Array, sender: Deno.NetAddr): void {
    if (this.#isLost()) return;
    const way = this.#ways.get(addressOf(sender)) ?? this.#open(sender);
    const delayMs = Math.max(this.delayMs, this.delaysMs.get(sender.hostname) ?? 0);
    if (delayMs === 0) return send(way, bytes, this.#target);
    this.disturbed++;
    if (delayMs === Infinity) return;
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      send(way, bytes, this.#target);
    }, delayMs);
    this.#timers.add(timer);
  }

  #open(sender: Deno.NetAddr): Deno.DatagramConn {
    const way = listen();
    this.#ways.set(addressOf(sender), way);
    void receive(way, (bytes) => this.#isLost() || send(this.#front, bytes, sender));
    return way;
  }

  [Symbol.dispose](): void {
    for (const timer of this.#timers) clearTimeout(timer);
    for (const socket of [this.#front, ...this.#ways.values()]) socket.close();
  }
}

function listen(): Deno.DatagramConn {
  return Deno.listenDatagram({ transport: "udp", hostname: "127.0.0.1", port: 0 });
}

const addressOf = ({ hostname, port }: Deno.NetAddr): string => `${hostname}:${port}`;

function portOf(socket: Deno.DatagramConn): number {
  return (socket.addr as Deno.NetAddr).port;
}

/** Passes each datagram to the callback until the socket is closed. */
async function receive(
  socket: Deno.DatagramConn,
  take: (bytes: Uint8Array, sender: Deno.NetAddr) => void,
): Promise<void> {
  const buffer = new Uint8Array(MAX_BYTES);
  try {
    for (;;) {
      const [bytes, sender] = await socket.receive(buffer);
      take(bytes.slice(), sender as Deno.NetAddr);
    }
  } catch (error) {
    const isClosed = error instanceof Deno.errors.BadResource ||
      error instanceof Deno.errors.Interrupted;
    if (!isClosed) throw error;
  }
}

/** Send errors are ignored, like datagram loss. */
function send(socket: Deno.DatagramConn, bytes: Uint8Array, to: Deno.NetAddr): void {
  socket.send(bytes, to).catch(() => {});
}
