// The runtime's upper bound for a backup: `node:tls` between two processes, with no disk, framing
// or checksums. Run as a program, this file is the receiver.

import { ensureDevelopmentCertificates } from "@felix/transport/certificates";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { connect, createServer } from "node:tls";

const MIB = 2 ** 20;

/** Sends `mib` MiB to another process, and returns MiB/s. Certificates go to `directory`. */
export async function bareTlsRate(mib: number, directory: string): Promise<number> {
  const { cert, key, caFile } = await ensureDevelopmentCertificates(directory);
  const server = createServer({ cert, key }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const args = ["run", "-A", import.meta.url, `${(server.address() as AddressInfo).port}`, caFile];
  await using _receiver = new Deno.Command(Deno.execPath(), { args }).spawn();
  const [socket] = await once(server, "secureConnection");
  const [chunk, startedMs] = [new Uint8Array(MIB), performance.now()];
  for (let sent = 0; sent < mib; sent++) if (!socket.write(chunk)) await once(socket, "drain");
  await once(socket.end().resume(), "close");
  server.close();
  return mib / (performance.now() - startedMs) * 1000;
}

if (import.meta.main) {
  const [port, caFile] = Deno.args;
  const onread = { buffer: new Uint8Array(MIB), callback: () => true };
  const options = { host: "127.0.0.1", port: Number(port), servername: "localhost", onread };
  connect({ ...options, ca: Deno.readTextFileSync(caFile!) });
}
