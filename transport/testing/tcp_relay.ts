// A TCP relay on loopback that can stop forwarding without closing, to simulate a peer whose
// machine has died. It can also be slow, with a queue that has no limit.

import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { MemoryLink, PACKET_BYTES } from "../memory/memory_link.ts";
import type { UdpRelay } from "./udp_relay.ts";

/** The delay of a slow relay in each direction, beyond the time in its queue. */
const LATENCY_MS = 10;

/** Relays every connection to `targetPort` on loopback. */
export async function tcpRelay(
  targetPort: number,
  bitsPerSecond?: number,
): Promise<Omit<UdpRelay, "toServer">> {
  const sockets: Socket[] = [];
  let isSilent = false;
  const timers = new DisposableStack();
  const forward = (from: Socket, to: Socket): void => {
    const link = bitsPerSecond === undefined ? null : new MemoryLink(bitsPerSecond);
    const queued: Uint8Array[] = [];
    from.on("data", (bytes: Uint8Array) => {
      if (isSilent || timers.disposed) return;
      if (link === null) {
        to.write(bytes);
        return;
      }
      for (let at = 0; at < bytes.length; at += PACKET_BYTES) {
        const packet = bytes.subarray(at, at + PACKET_BYTES);
        queued.push(packet);
        const delayMs = LATENCY_MS + link.enqueue(packet.length, performance.now());
        timers.adopt(setTimeout(() => to.write(queued.shift()!), delayMs), clearTimeout);
      }
    });
  };
  const server = createServer((front) => {
    sockets.push(front.on("error", () => {}));
    if (isSilent) return;
    const back = connect(targetPort, "127.0.0.1").on("error", () => {});
    sockets.push(back);
    forward(front, back);
    forward(back, front);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    port: (server.address() as AddressInfo).port,
    silence: () => isSilent = true,
    close: async () => {
      timers.dispose();
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
