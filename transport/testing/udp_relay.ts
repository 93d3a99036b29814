// A UDP relay on loopback that can go silent, like a dead peer. It records forwarded datagrams, so
// that a test can replay or corrupt them.

import { createSocket, type Socket } from "node:dgram";

export interface UdpRelay {
  /** The port that clients connect to. */
  readonly port: number;
  /** Drops everything from now on, in both directions. */
  silence(): void;
  /** The first datagrams (at most 64) that were forwarded to the server. */
  readonly toServer: readonly Uint8Array[];
  close(): Promise<void>;
}

const KEPT = 64;

/** Relays between the first sender and `targetPort` on loopback. */
export async function udpRelay(targetPort: number): Promise<UdpRelay> {
  const front = await bound();
  const back = await bound();
  const toServer: Uint8Array[] = [];
  let silent = false;
  let clientPort = 0;
  front.on("message", (datagram, from) => {
    clientPort = from.port;
    if (silent) return;
    if (toServer.length < KEPT) toServer.push(datagram.slice());
    back.send(datagram, targetPort, "127.0.0.1");
  });
  back.on("message", (datagram) => {
    if (!silent && clientPort !== 0) front.send(datagram, clientPort, "127.0.0.1");
  });
  return {
    port: front.address().port,
    silence: () => silent = true,
    toServer,
    close: async () => {
      await Promise.all([closed(front), closed(back)]);
    },
  };
}

function bound(): Promise<Socket> {
  const socket = createSocket("udp4");
  socket.on("error", () => {}); // treated as packet loss
  return new Promise((resolve) => socket.bind(0, "127.0.0.1", () => resolve(socket)));
}

function closed(socket: Socket): Promise<void> {
  return new Promise((resolve) => socket.close(() => resolve()));
}
