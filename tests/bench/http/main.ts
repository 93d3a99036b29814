// `deno task bench http [CONNECTIONS...]`: single adds over keep-alive HTTPS connections, compared
// with a bare Hono handler that appends with a group fsync. The servers are measured in turn. The
// last figure of each output line is Felix's rate divided by the rate on that line.

import { once } from "node:events";
import { connect, type TLSSocket } from "node:tls";
import { provideCertificates } from "../../support/certificates.ts";
import { freePorts } from "../../support/free_ports.ts";
import { poll } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { Child, cpuMicroseconds, moduleArguments } from "../child.ts";
import { median } from "../statistics.ts";

const ROUNDS = 7;
const BODY = JSON.stringify({ data: { text: "x".repeat(230) } });

interface Server {
  readonly port: number;
  readonly ca: string;
  readonly pid: number;
}

/** Sends the add request repeatedly on every socket for `ms`; each read is one small response. */
async function run(
  { pid }: Server,
  sockets: readonly TLSSocket[],
  request: Uint8Array,
  ms: number,
) {
  const [startMs, startMicros] = [performance.now(), cpuMicroseconds(pid)];
  let count = 0;
  await Promise.all(sockets.map((socket) =>
    new Promise<void>((resolve, reject) => {
      if (socket.destroyed) return reject(new Error("the server has closed a connection"));
      socket.removeAllListeners("data").on("data", (response) => {
        if (response.toString("latin1", 9, 12) !== "201") return reject(new Error(`${response}`));
        count++;
        if (performance.now() - startMs < ms) socket.write(request);
        else resolve();
      }).write(request);
    })
  ));
  const rate = count * 1000 / (performance.now() - startMs);
  return { rate, micros: (cpuMicroseconds(pid) - startMicros) / count };
}

async function open({ port, ca }: Server): Promise<TLSSocket> {
  const socket = connect({ host: "127.0.0.1", port, servername: "localhost", ca });
  await once(socket, "secureConnect");
  return socket.setNoDelay();
}

await using broker = await DevBroker.start({ durable: true });
await using folder = await temporaryFolder("felix-bench-");
const { certFile, keyFile, caFile } = await provideCertificates(folder.path);
await using children = new AsyncDisposableStack();
const servers = new Map<string, Server>([["Felix", broker]]);
for (const kind of ["node:https", "Deno.serve"]) {
  const [port] = await freePorts(1);
  const given = [kind, `${port}`, certFile, keyFile, `${folder.path}/${port}`];
  const args = moduleArguments("http/bare_server.ts", given);
  const child = new Child({ command: Deno.execPath(), args, quiet: true });
  children.defer(() => child.terminate());
  const server = { port: port!, ca: await Deno.readTextFile(caFile), pid: child.pid };
  await poll(async () => (await open(server)).destroy());
  servers.set(`Hono on ${kind}`, server);
}
const request = new TextEncoder().encode(
  [
    "POST /v1/queues/events/jobs HTTP/1.1",
    "Host: localhost",
    `Authorization: Bearer ${broker.token}`,
    "Content-Type: application/json",
    `Content-Length: ${BODY.length}`,
    "",
    BODY,
  ].join("\r\n"),
);

for (const length of Deno.args.length > 0 ? Deno.args.map(Number) : [1, 16, 64]) {
  const loads = await Promise.all([...servers].map(async ([name, server]) => {
    const sockets = await Promise.all(Array.from({ length }, () => open(server)));
    return { name, server, sockets, results: [] as Awaited<ReturnType<typeof run>>[] };
  }));
  for (const { server, sockets } of loads) await run(server, sockets, request, 5000);
  for (let round = 0; round < ROUNDS; round++) {
    for (const { server, sockets, results } of loads) {
      results.push(await run(server, sockets, request, 1000));
    }
  }
  for (const { name, sockets, results } of loads) {
    const rate = Math.round(median(results.map(({ rate }) => rate))!);
    const micros = Math.round(median(results.map(({ micros }) => micros))!);
    const ratio = median(results.map(({ rate }, round) => loads[0]!.results[round]!.rate / rate))!;
    print(`${length} connections, ${name}: ${rate}/s, ${micros} µs each; ${ratio.toFixed(2)}`);
    for (const socket of sockets) socket.destroy();
  }
}
