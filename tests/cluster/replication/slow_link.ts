// A TCP and UDP proxy in front of a broker's peer port (spec/cluster-tests.md §2.2). It delays
// inbound traffic from all senders or from one, in order as long as the delay is unchanged. Replies
// are not delayed.

import { CuttableLink } from "./cuttable_link.ts";

const MAX_BYTES = 65_507;

export class SlowLink implements AsyncDisposable {
  /** Delay of inbound traffic in milliseconds. */
  delayMs = 0;
  /** Delay by sender address; `Infinity` drops datagrams and stalls TCP connections. */
  readonly delaysMs = new Map<string, number>();
  /** Share of the datagrams that are lost, in both directions. */
  lostShare = 0;
  readonly tcp: CuttableLink;
  /** Number of datagrams that were delayed or dropped. */
  #disturbed = 0;
  readonly #target: Deno.NetAddr;
  readonly #front: Deno.DatagramConn;
  /** One upstream socket per sender, so that replies can be routed back. */
  readonly #ways = new Map<string, Deno.DatagramConn>();
  /** Timers of delayed datagrams. */
  readonly #timers = new Set<ReturnType<typeof setTimeout>>();

  /** Starts a proxy on `port` to `target`, the broker's real peer port. */
  constructor(target: number, port: number) {
    this.#target = { transport: "udp", hostname: "127.0.0.1", port: target };
    this.tcp = new CuttableLink(target, port);
    this.tcp.delayMsOf = (host) => this.#delayMsOf(host);
    this.#front = listen(port);
    void receive(this.#front, (bytes, sender) => this.#forward(bytes, sender));
  }

  /** How often traffic was delayed, dropped or cut. */
  get disturbed(): number {
    return this.#disturbed + this.tcp.disturbed;
  }

  #delayMsOf(host: string): number {
    return Math.max(this.delayMs, this.delaysMs.get(host) ?? 0);
  }

  #isLost(): boolean {
    const isLost = Math.random() < this.lostShare;
    if (isLost) this.#disturbed++;
    return isLost;
  }

  #forward(bytes: Uint8Array, sender: Deno.NetAddr): void {
    if (this.#isLost()) return;
    const way = this.#ways.get(addressOf(sender)) ?? this.#open(sender);
    const delayMs = this.#delayMsOf(sender.hostname);
    if (delayMs === 0) return send(way, bytes, this.#target);
    this.#disturbed++;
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

  async [Symbol.asyncDispose](): Promise<void> {
    for (const timer of this.#timers) clearTimeout(timer);
    for (const socket of [this.#front, ...this.#ways.values()]) socket.close();
    await this.tcp[Symbol.asyncDispose]();
  }
}

function listen(port = 0): Deno.DatagramConn {
  return Deno.listenDatagram({ transport: "udp", hostname: "127.0.0.1", port });
}

const addressOf = ({ hostname, port }: Deno.NetAddr): string => `${hostname}:${port}`;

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
