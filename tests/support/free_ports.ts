// Allocates loopback ports for test servers, below the ephemeral range. Each is reserved in a file,
// so that another test process cannot choose it before its server listens.

import { createSocket } from "node:dgram";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "@std/path";
import { BLOCKED_PORTS } from "../../cli/cluster/blocked_ports.ts";
import { IN_MEMORY } from "./permissions.ts";

/** Start of the allocated range. Local control planes use the 10,000 ports above that range. */
const FIRST_PORT = 10_000;
const PORTS = 10_000;
/** How long a port stays reserved; longer than any test runs. */
const RESERVED_MS = 20 * 60_000;

/** `count` different ports that are free for TCP and UDP. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = randomPort();
    if (await take(port)) ports.push(port);
  }
  return ports;
}

/** Returns the first of `count` consecutive free ports. */
export async function freePortRange(count: number): Promise<number> {
  for (;;) {
    const first = randomPort();
    let taken = 0;
    while (taken < count && await take(first + taken)) taken++;
    if (taken === count) return first;
  }
}

/** A UDP port for a broker that must restart at the same address. */
export async function freeUdpPort(): Promise<number> {
  // Any port is free for an in-memory broker, which has a network of its own.
  return IN_MEMORY ? randomPort() : (await freePorts(1))[0]!;
}

function randomPort(): number {
  return FIRST_PORT + Math.floor(Math.random() * PORTS);
}

async function take(port: number): Promise<boolean> {
  if (BLOCKED_PORTS.has(port)) return false;
  return reserve(port) && await isFreeForTcp(port) && await isFreeForUdp(port);
}

function reserve(port: number): boolean {
  const folder = join(tmpdir(), `felix-ports-${Deno.env.get("USER") ?? ""}`);
  const path = join(folder, `${port}`);
  Deno.mkdirSync(folder, { recursive: true });
  try {
    Deno.openSync(path, { write: true, createNew: true }).close();
    return true;
  } catch (error) {
    if (!(error instanceof Deno.errors.AlreadyExists)) throw error;
  }
  if (Date.now() - Deno.statSync(path).mtime!.getTime() < RESERVED_MS) return false;
  Deno.utimeSync(path, new Date(), new Date());
  return true;
}

async function isFreeForTcp(port: number): Promise<boolean> {
  const server = createServer();
  const isListening = await new Promise<boolean>((resolve) => {
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => resolve(true));
  });
  if (isListening) await new Promise((resolve) => server.close(resolve));
  return isListening;
}

async function isFreeForUdp(port: number): Promise<boolean> {
  const socket = createSocket("udp4");
  const isBound = await new Promise<boolean>((resolve) => {
    socket.once("error", () => resolve(false));
    socket.bind(port, "127.0.0.1", () => resolve(true));
  });
  await new Promise<void>((resolve) => socket.close(() => resolve()));
  return isBound;
}
