// Starts and calls the baseline servers, which do the writes and fsyncs of a job queue without
// Felix. The queues' leaders are spread over the servers.

import { readFileSync } from "node:fs";
import { connect } from "node:tls";
import { provideCertificates } from "../../support/certificates.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { Child } from "../child.ts";
import { BareLink, Kind } from "./bare_protocol.ts";

export interface BareClient {
  add(queue: number, data: unknown): Promise<unknown>;
  get(): Promise<unknown>;
}

/** Starts `count` servers that replicate to each other. Disposing `resources` stops them. */
export async function startBareServers(
  resources: AsyncDisposableStack,
  count: number,
): Promise<BareClient> {
  const { path } = resources.use(await temporaryFolder("felix-bench-"));
  const { caFile, certFile, keyFile } = await provideCertificates(path);
  const servers = await Promise.all(Array.from({ length: count }, async (_, at) => {
    const args = [certFile, keyFile, caFile, `${path}/${at}`];
    const child = resources.use(Child.module("everyday/bare_server.ts", args));
    return { child, ...await child.answer<{ port: number }>() };
  }));
  const waiting: ((body: unknown) => void)[][] = [];
  const links: BareLink[] = [];
  for (const { child, port } of servers) {
    const followers = servers.map((each) => each.port).filter((other) => other !== port);
    await child.ask({ followers });
    const ca = readFileSync(caFile);
    const socket = connect({ host: "127.0.0.1", port, servername: "localhost", ca });
    resources.defer(() => void socket.destroy());
    links.push(new BareLink(socket, (_, queue, body) => waiting[queue]!.shift()!(body)));
  }
  const call = (kind: number, queue: number, body: string) =>
    new Promise((resolve) => {
      (waiting[queue] ??= []).push(resolve);
      links[queue % count]!.send(kind, queue, body);
    });
  return {
    add: (queue, data) => call(Kind.add, queue, JSON.stringify(data)),
    get: () => call(Kind.get, 0, "key"),
  };
}
