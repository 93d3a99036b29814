// Kafka connections in the simulation: each is one stream of the in-memory transport.

import type { Connection, Transport } from "@felix/transport";
import type { listenToSockets, SocketListenOptions } from "@felix/transport/sockets";
import { Buffer } from "node:buffer";
import { KafkaClient } from "../../../kafka/client.ts";

export const KAFKA_PORT = 9092;

/** A replacement for real sockets, on a broker's transport. */
export function socketsOver(transport: Transport): typeof listenToSockets {
  return async (options) => {
    const { hostname, port } = options;
    const listener = await transport.listen({ hostname, port, cert: "", key: "" });
    void (async () => {
      for (let incoming; (incoming = await listener.accept());) {
        incoming.accept().then((connection) => serve(connection, options), () => {});
      }
    })();
    return { port, renewCertificate() {}, close: () => listener.stopAccepting() };
  };
}

async function serve(connection: Connection, options: SocketListenOptions): Promise<void> {
  const remoteHost = connection.remoteAddress.split(":")[0]!;
  const stream = await connection.acceptBidirectional();
  const release = stream && options.admit(remoteHost);
  if (!stream || !release) return connection.close();
  let paused: PromiseWithResolvers<void> | null = null;
  const receiver = options.serve({
    remoteHost,
    localHost: options.hostname,
    setPaused(isPaused): void {
      paused?.resolve();
      paused = isPaused ? Promise.withResolvers() : null;
    },
    write: (chunks, done) => void stream.write(Buffer.concat(chunks)).then(done, done),
    close: () => connection.close(),
  });
  const buffer = new Uint8Array(16_384);
  for (let bytes; (bytes = await stream.read(buffer).catch(() => null));) {
    receiver.receive(bytes.slice());
    await (paused as PromiseWithResolvers<void> | null)?.promise;
  }
  release();
  receiver.end();
}

/** Connects to the Kafka listener of a broker. */
export async function dialOver(
  transport: Transport,
  hostname: string,
  port: number,
): Promise<KafkaClient> {
  const connection = await transport.connect({
    hostname,
    port,
    serverName: hostname,
    caCerts: [],
  });
  const stream = await connection.openBidirectional();
  return new KafkaClient({
    read: (into) => stream.read(into),
    write: (bytes) => stream.write(bytes),
    close: () => connection.close(),
  });
}
