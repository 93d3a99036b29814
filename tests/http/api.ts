// Calls the HTTP API of a broker, with `fetch` or over a raw socket.

import { DevBroker, type DevBrokerOptions } from "../support/servers.ts";

/** An HTTP response with its body fully read. */
export interface Answer {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
  // deno-lint-ignore no-explicit-any -- tests read whichever members they expect
  readonly json: any;
}

const QUEUES = ["mail", "sms", "parts"].map((name) => ({ name, shards: 1, durable: true }));

/** A durable development broker with some queues. */
export function startBroker(options: DevBrokerOptions = {}): Promise<DevBroker> {
  const namespaces = [{ name: "default", streams: QUEUES }];
  const catalog = { tenants: [{ id: "t1", namespaces }] };
  const env = { FELIX_WEB_PLAINTEXT: "true", ...options.env };
  return DevBroker.start({ durable: true, catalog, ...options, env });
}

/** Returns a function that sends `"METHOD path"` with a token; non-string bodies go as JSON. */
export function apiOf({ broker, token: own }: DevBroker, token = own) {
  return callerOf(`http://${broker}`, `Bearer ${token}`);
}

/** Like `apiOf`, for any server and `Authorization`. */
export function callerOf(url: string, authorization: string, init: object = {}) {
  return async (line: string, body?: unknown, headers: object = {}): Promise<Answer> => {
    const [method, path] = line.split(" ");
    const response = await fetch(`${url}/v1/${path}`, {
      ...init,
      method: method!,
      headers: { authorization, ...headers },
      body: body === undefined ? null : typeof body === "string" ? body : JSON.stringify(body),
    });
    const text = await response.text();
    const isJson = response.headers.get("content-type")?.endsWith("json");
    const { status } = response;
    return { status, headers: response.headers, text, json: isJson && JSON.parse(text) };
  };
}

/** The status and code of a response. */
export function codeOf({ status, json }: Answer): string {
  return `${status} ${json?.code ?? ""}`.trim();
}

/** The head of a request with the broker's token. */
export function headOf({ token }: DevBroker, line: string, ...fields: string[]): string {
  const [method, path] = line.split(" ");
  const start = `${method} /v1/${path} HTTP/1.1`;
  return [start, "Host: felix", `Authorization: Bearer ${token}`, ...fields, "", ""].join("\r\n");
}

/** A raw HTTP connection that reads from its socket only when a test asks it to. */
export class RawHttp implements Disposable {
  #text = "";

  constructor(readonly socket: Deno.Conn) {}

  /** Connects over TLS, because the runtime's TLS server applies no backpressure by itself. */
  static async open({ port, ca }: DevBroker): Promise<RawHttp> {
    const socket = await Deno.connect({ hostname: "127.0.0.1", port });
    return new RawHttp(await Deno.startTls(socket, { hostname: "localhost", caCerts: [ca] }));
  }

  /** Writes all of `data`; `false` if the connection has ended. */
  async send(data: string | Uint8Array): Promise<boolean> {
    let bytes = typeof data === "string" ? new TextEncoder().encode(data) : data;
    try {
      while (bytes.length > 0) bytes = bytes.subarray(await this.socket.write(bytes));
      return true;
    } catch {
      return false;
    }
  }

  /** Reads to the end of the first match of `pattern`, or of the connection. */
  async until(pattern: RegExp = /$^(?!)/): Promise<string> {
    const buffer = new Uint8Array(65536);
    for (;;) {
      const match = pattern.exec(this.#text);
      const count = match ? null : await this.socket.read(buffer).catch(() => null);
      if (count !== null) {
        this.#text += new TextDecoder().decode(buffer.subarray(0, count));
        continue;
      }
      const read = this.#text.slice(0, match ? match.index + match[0].length : undefined);
      this.#text = this.#text.slice(read.length);
      return read;
    }
  }

  [Symbol.dispose](): void {
    try {
      this.socket.close();
    } catch {
      // The test may already have closed the socket.
    }
  }
}
