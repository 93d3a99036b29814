// A TCP relay on loopback that can stop forwarding without closing, to simulate a peer whose
// machine has died.

import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import type { UdpRelay } from "./udp_relay.ts";

/** Relays every connection to `targetPort` on loopback. */
export async function tcpRelay(targetPort: number): Promise<Omit<UdpRelay, "toServer">> {
  const sockets: Socket[] = [];
  let isSilent = false;
  const server = createServer((front) => {
    sockets.push(front.on("error", () => {}));
    if (isSilent) return;
    const back = connect(targetPort, "127.0.0.1").on("error", () => {});
    sockets.push(back);
    front.on("data", (bytes) => isSilent || back.write(bytes));
    back.on("data", (bytes) => isSilent || front.write(bytes));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    port: (server.address() as AddressInfo).port,
    silence: () => isSilent = true,
    close: async () => {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
