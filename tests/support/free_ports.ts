// Ports on loopback that nobody uses at the moment. They lie below those that systems give to
// outgoing connections: one of these may take any other port before a test listens on it.

import { createSocket } from "node:dgram";
import { createServer } from "node:net";
import { IN_MEMORY } from "./permissions.ts";

const FIRST_PORT = 10_000;
const PORTS = 10_000;

/** `count` different TCP ports. */
export async function freePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  while (ports.size < count) {
    const port = FIRST_PORT + Math.floor(Math.random() * PORTS);
    if (!ports.has(port) && await isFree(port)) ports.add(port);
  }
  return [...ports];
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer();
  const isListening = await new Promise<boolean>((resolve) => {
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => resolve(true));
  });
  if (isListening) await new Promise((resolve) => server.close(resolve));
  return isListening;
}

/** A port that is free for UDP and TCP, for a broker that is to come back where it was. */
export async function freeUdpPort(): Promise<number> {
  for (;;) {
    // Apart from the ports above, which some use for UDP as well.
    const port = FIRST_PORT + PORTS + Math.floor(Math.random() * PORTS);
    // Each in-memory broker has a network of its own.
    if (IN_MEMORY) return port;
    const socket = createSocket("udp4");
    const isBound = await new Promise<boolean>((resolve) => {
      socket.once("error", () => resolve(false));
      socket.bind(port, "127.0.0.1", () => resolve(true));
    });
    await new Promise<void>((resolve) => socket.close(() => resolve()));
    if (isBound && await isFree(port)) return port;
  }
}
