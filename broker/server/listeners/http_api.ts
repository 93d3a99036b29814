// Starts the HTTP API at its first connection, so that a broker without HTTP callers loads none of
// it (spec/http.md).

import type { Gateway, GatewayOptions } from "@felix/gateway";
import type { HttpConnection } from "@felix/transport";

/** The part of the gateway's options that the process supplies. */
export type HttpApiOptions = Pick<
  GatewayOptions,
  "version" | "certificate" | "caCerts" | "controlPlane" | "adminApi" | "counters"
>;

export class HttpApi {
  readonly prefix = "/v1/";
  readonly #options = Promise.withResolvers<GatewayOptions>();
  #gateway: Promise<Gateway> | null = null;
  #isClosed = false;

  /** Whether the API has received a connection yet. */
  get isStarted(): boolean {
    return this.#gateway !== null;
  }

  /** Supplies the gateway's options. Connections wait until this is called. */
  configure(options: GatewayOptions): void {
    this.#options.resolve(options);
  }

  /** Serves a connection until it ends. */
  serve(connection: HttpConnection): void {
    if (this.#isClosed) return;
    this.#gateway ??= this.#options.promise.then(async (options) => {
      const { Gateway } = await import("@felix/gateway");
      return new Gateway(options);
    });
    void this.#gateway.then((gateway) => gateway.serve(connection));
  }

  /** Resolves when the requests in progress are answered. */
  async drain(): Promise<void> {
    await (await this.#gateway)?.drain();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await (await this.#gateway)?.close();
  }
}
