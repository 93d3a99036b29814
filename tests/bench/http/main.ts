// `deno task bench http [CONNECTIONS...]`: single adds over keep-alive HTTPS connections, beside a
// bare Hono handler that appends with a group fsync. The two take turns.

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

/** Adds jobs for `ms`. Each response is small, and arrives in one read. */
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
const [port] = await freePorts(1);
const args = moduleArguments("http/bare_server.ts", [
  `${port}`,
  certFile,
  keyFile,
  `${folder.path}/jobs`,
]);
const child = new Child({ command: Deno.execPath(), args, quiet: true });
await using _ = { [Symbol.asyncDispose]: () => child.terminate() };
const bare = { port: port!, ca: await Deno.readTextFile(caFile), pid: child.pid };
await poll(async () => (await open(bare)).destroy());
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
  const servers: Server[] = [broker, bare];
  const pools = await Promise.all(
    servers.map((server) => Promise.all(Array.from({ length }, () => open(server)))),
  );
  const turn = async (ms: number) =>
    [await run(broker, pools[0]!, request, ms), await run(bare, pools[1]!, request, ms)] as const;
  await turn(4000);
  const rounds: Awaited<ReturnType<typeof turn>>[] = [];
  while (rounds.length < ROUNDS) rounds.push(await turn(1000));
  const [ours, theirs] = [0, 1].map((at) =>
    `${Math.round(median(rounds.map((round) => round[at]!.rate))!)}/s, ` +
    `${Math.round(median(rounds.map((round) => round[at]!.micros))!)} µs of CPU each`
  );
  const ratio = median(rounds.map(([one, other]) => one.rate / other.rate))!.toFixed(2);
  print(`${length} connections: Felix ${ours}; bare Hono ${theirs}; ratio ${ratio}`);
  for (const socket of pools.flat()) socket.destroy();
}
