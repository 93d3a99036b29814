// Keeps a development broker's ALPN port, its second QUIC port for clients that offer ALPN, the
// same across restarts, so that running programs find it again. The port is remembered in the state
// directory and reused while it is free.

import { readFileOrNull } from "@felix/service";
import { createSocket } from "node:dgram";
import { join } from "@std/path";
import { replaceFile } from "../process/files.ts";

const FILE = "alpn-port";

/** Records the port of `address` for the next start. */
export function rememberAlpnPort(directory: string, address: string): void {
  replaceFile(join(directory, FILE), `${address.split(":").at(-1)}\n`, 0o600);
}

/** The port of the previous start; 0 if there is none, or it is taken or is `mainPort`. */
export async function previousAlpnPort(directory: string, mainPort: number): Promise<number> {
  const port = Number(readFileOrNull(join(directory, FILE)));
  if (!Number.isInteger(port) || port < 1 || port > 65535 || port === mainPort) return 0;
  const socket = createSocket("udp4");
  const isFree = await new Promise<boolean>((resolve) => {
    socket.once("error", () => resolve(false));
    socket.bind(port, "127.0.0.1", () => resolve(true));
  });
  await new Promise<void>((resolve) => socket.close(resolve));
  return isFree ? port : 0;
}
