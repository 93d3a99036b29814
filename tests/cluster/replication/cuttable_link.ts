// A TCP proxy on loopback that a test can cut. While cut, it drops data silently. A connection that
// lost bytes is closed when the link is restored. It can also delay, reset and half-open them.

import { sleep } from "../../support/poll.ts";

/** What a cut link drops: everything, or only the target's responses. */
export type Cut = "all" | "answers";

/** The two sockets of one proxied connection. */
interface Pair {
  readonly ends: readonly [caller: Deno.TcpConn, target: Deno.TcpConn];
  hasLost: boolean;
  /** The end that was closed without the other's knowledge. */
  closedEnd?: Deno.TcpConn;
}

/** A proxy to the loopback port `target`. */
export class CuttableLink implements AsyncDisposable {
  /** The current delay of bytes from a caller's address; `Infinity` holds them until it changes. */
  delayMsOf: (host: string) => number = () => 0;
  /** Number of chunks that were delayed, and of connections that were reset or left half-open. */
  disturbed = 0;
  readonly #listener: Deno.TcpListener;
  readonly #target: number;
  readonly #pairs = new Set<Pair>();
  readonly #pumps = new Set<Promise<void>>();
  readonly #accepting: Promise<void>;
  #cut: Cut | null = null;

  constructor(target: number, port = 0) {
    this.#listener = Deno.listen({ hostname: "127.0.0.1", port });
    this.#target = target;
    this.#accepting = this.#accept();
  }

  get port(): number {
    return this.#listener.addr.port;
  }

  /** Whether an open connection has dropped data. */
  get hasLost(): boolean {
    return this.#pairs.values().some(({ hasLost }) => hasLost);
  }

  /** Starts dropping all traffic, or only responses. */
  cut(what: Cut = "all"): void {
    this.#cut = what;
  }

  mend(): void {
    this.#cut = null;
    for (const pair of this.#pairs) if (pair.hasLost) this.#end(pair);
  }

  /** Closes every open connection at both ends. */
  reset(): void {
    this.disturbed += this.#pairs.size;
    for (const pair of this.#pairs) this.#end(pair);
  }

  /** Closes one end of every open connection. The other end hears nothing ever again. */
  halfOpen(closed: "caller" | "target"): void {
    this.disturbed += this.#pairs.size;
    for (const pair of this.#pairs) {
      pair.closedEnd ??= pair.ends[closed === "caller" ? 0 : 1];
      pair.closedEnd[Symbol.dispose]();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#listener.close();
    await this.#accepting;
    for (const pair of this.#pairs) this.#end(pair);
    await Promise.all(this.#pumps);
  }

  async #accept(): Promise<void> {
    for await (const client of this.#listener) {
      const serving = this.#serve(client).finally(() => this.#pumps.delete(serving));
      this.#pumps.add(serving);
    }
  }

  async #serve(client: Deno.TcpConn): Promise<void> {
    let server: Deno.TcpConn;
    try {
      server = await Deno.connect({ hostname: "127.0.0.1", port: this.#target });
    } catch {
      return client.close();
    }
    const pair: Pair = { ends: [client, server], hasLost: false };
    const { hostname } = client.remoteAddr;
    for (const end of pair.ends) end.setNoDelay(true);
    this.#pairs.add(pair);
    await Promise.all([
      this.#pump(client, server, pair, ["all"], () => this.delayMsOf(hostname)),
      this.#pump(server, client, pair, ["all", "answers"], () => 0),
    ]);
  }

  async #pump(
    from: Deno.TcpConn,
    to: Deno.TcpConn,
    pair: Pair,
    losingCuts: readonly Cut[],
    delayMs: () => number,
  ): Promise<void> {
    const buffer = new Uint8Array(64 * 1024);
    const delay = async (sinceMs: number) => {
      while (this.#pairs.has(pair) && performance.now() < sinceMs + delayMs()) await sleep(5);
    };
    let hasLost = false;
    let sending = Promise.resolve();
    try {
      for (let count; (count = await from.read(buffer)) !== null;) {
        if (this.#cut !== null && losingCuts.includes(this.#cut)) pair.hasLost = hasLost = true;
        if (hasLost) continue;
        const [bytes, readMs] = [buffer.slice(0, count), performance.now()];
        sending = sending.then(() => delay(readMs)).then(() => this.#send(bytes, to, pair));
        if (delayMs() > 0) this.disturbed++;
        else await sending;
      }
    } catch {
      // The peer disconnected, or this proxy closed the connection.
    }
    await Promise.all([sending, delay(performance.now())]);
    if (from !== pair.closedEnd) this.#end(pair);
  }

  async #send(bytes: Uint8Array, to: Deno.TcpConn, pair: Pair): Promise<void> {
    try {
      for (let sent = 0; sent < bytes.length;) sent += await to.write(bytes.subarray(sent));
    } catch {
      if (to !== pair.closedEnd) this.#end(pair);
    }
  }

  #end(pair: Pair): void {
    if (!this.#pairs.delete(pair)) return;
    for (const end of pair.ends) end[Symbol.dispose]();
  }
}
