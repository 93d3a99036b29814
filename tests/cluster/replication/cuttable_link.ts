// A TCP proxy on loopback that a test can cut. While cut, it drops data silently. A connection that
// lost bytes is closed when the link is restored.

/** What a cut link drops: everything, or only the target's responses. */
export type Cut = "all" | "answers";

/** The two sockets of one proxied connection. */
interface Pair {
  readonly ends: readonly Deno.TcpConn[];
  hasLost: boolean;
}

/** A proxy to the loopback port `target`. */
export class CuttableLink implements AsyncDisposable {
  readonly #listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  readonly #target: number;
  readonly #pairs = new Set<Pair>();
  readonly #pumps = new Set<Promise<void>>();
  readonly #accepting: Promise<void>;
  #cut: Cut | null = null;

  constructor(target: number) {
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
    const pair = { ends: [client, server], hasLost: false };
    this.#pairs.add(pair);
    await Promise.all([
      this.#pump(client, server, pair, ["all"]),
      this.#pump(server, client, pair, ["all", "answers"]),
    ]);
  }

  async #pump(
    from: Deno.TcpConn,
    to: Deno.TcpConn,
    pair: Pair,
    losingCuts: readonly Cut[],
  ): Promise<void> {
    const buffer = new Uint8Array(64 * 1024);
    let hasLost = false;
    try {
      for (let count; (count = await from.read(buffer)) !== null;) {
        if (this.#cut !== null && losingCuts.includes(this.#cut)) pair.hasLost = hasLost = true;
        for (let sent = 0; !hasLost && sent < count;) {
          sent += await to.write(buffer.subarray(sent, count));
        }
      }
    } catch {
      // The peer disconnected, or this proxy closed the connection.
    }
    this.#end(pair);
  }

  #end(pair: Pair): void {
    if (!this.#pairs.delete(pair)) return;
    for (const end of pair.ends) end.close();
  }
}
