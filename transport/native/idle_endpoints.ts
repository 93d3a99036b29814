// Endpoints whose connection has ended. Deno frees an endpoint's socket and buffers only at a
// garbage collection, which their size does not trigger, so dials reuse them until then. An
// endpoint serves one connection at a time, because closing it is the only way to abort a dial.

/** Holds endpoints weakly, so it never delays their release. */
export class IdleEndpoints {
  #idle: { readonly purpose: string; readonly endpoint: WeakRef<Deno.QuicEndpoint> }[] = [];

  /** Offers an open endpoint to later dials with the same `purpose`. */
  put(purpose: string, endpoint: Deno.QuicEndpoint): void {
    this.#idle.push({ purpose, endpoint: new WeakRef(endpoint) });
  }

  /** Removes and returns an endpoint for `purpose`, if there is one. */
  take(purpose: string): Deno.QuicEndpoint | undefined {
    this.#idle = this.#idle.filter(({ endpoint }) => endpoint.deref() !== undefined);
    const at = this.#idle.findLastIndex((each) => each.purpose === purpose);
    return at < 0 ? undefined : this.#idle.splice(at, 1)[0]!.endpoint.deref();
  }
}
