// A thin layer over Deno's QUIC, for the baselines without a broker and for the minimal broker.
// Each reader reuses one buffer, which every read returns through its view.

/** Called with the bytes read; returns how many leading bytes it consumed. */
export type Consume = (bytes: Uint8Array<ArrayBuffer>) => number | Promise<number>;

const TRANSPORT_OPTIONS = {
  keepAliveInterval: 2000,
  maxIdleTimeout: 6000,
  maxConcurrentBidirectionalStreams: 1024,
  maxConcurrentUnidirectionalStreams: 1024,
} as const;

/** A server on 127.0.0.1; `serve` runs once per accepted connection. */
export function listen(
  tls: { readonly cert: string; readonly key: string },
  serve: (connection: Deno.QuicConn) => void,
): { readonly port: number; close(): void } {
  const endpoint = new Deno.QuicEndpoint({ hostname: "127.0.0.1", port: 0 });
  const listener = endpoint.listen({ ...tls, ...TRANSPORT_OPTIONS, alpnProtocols: [] });
  void (async () => {
    for await (const incoming of listener) {
      void (async () => {
        const connection = await incoming.accept(TRANSPORT_OPTIONS_FOR_ACCEPT);
        connection.closed.catch(() => {});
        serve(connection);
      })().catch(() => {});
    }
  })().catch(() => {});
  return { port: endpoint.addr.port, close: () => endpoint.close({ closeCode: 0, reason: "" }) };
}

const TRANSPORT_OPTIONS_FOR_ACCEPT = { alpnProtocols: [], ...TRANSPORT_OPTIONS };

/** Connects to a local server whose certificate is signed by `ca`. */
export async function connect(
  target: { readonly hostname: string; readonly port: number },
  ca: string,
): Promise<Deno.QuicConn> {
  const connection = await Deno.connectQuic({
    ...target,
    ...TRANSPORT_OPTIONS,
    serverName: "localhost",
    alpnProtocols: [],
    caCerts: [ca],
  });
  connection.closed.catch(() => {});
  return connection;
}

/**
 * Reads until `readable` ends or fails. Bytes that `consume` leaves are passed again with the next
 * read; the buffer doubles when one frame fills it.
 */
export async function readAll(
  readable: ReadableStream<Uint8Array<ArrayBuffer>>,
  bufferBytes: number,
  consume: Consume,
): Promise<void> {
  const reader = readable.getReader({ mode: "byob" });
  let buffer = new ArrayBuffer(bufferBytes);
  let buffered = 0;
  for (;;) {
    const { value, done } = await reader.read(new Uint8Array(buffer, buffered));
    if (done || value === undefined) return;
    buffer = value.buffer;
    const total = buffered + value.byteLength;
    const used = consume(new Uint8Array(buffer, 0, total));
    const taken = typeof used === "number" ? used : await used;
    buffered = total - taken;
    if (buffered > 0 && taken > 0) new Uint8Array(buffer).copyWithin(0, taken, total);
    if (buffered === buffer.byteLength) buffer = buffer.transfer(buffer.byteLength * 2);
  }
}

/** Calls `serve` for each bidirectional stream that the peer opens, until the connection ends. */
export async function eachBidirectional(
  connection: Deno.QuicConn,
  serve: (stream: Deno.QuicBidirectionalStream) => Promise<void>,
): Promise<void> {
  for await (const stream of connection.incomingBidirectionalStreams) {
    serve(stream).catch(() => {});
  }
}
