// Serves the metrics page of a long-running command. It responds only to `GET /metrics`, and
// changes nothing.

import type { AddressInfo } from "node:net";
import { usageError } from "./flags.ts";
import type { ServeMetrics } from "./host.ts";

/** Listens with `node:http`. @throws {InvalidArgumentError} the address is not available */
export const serveMetrics: ServeMetrics = async ({ host, port }, page) => {
  // Loaded here, so that other commands do not start more slowly.
  const { createServer } = await import("node:http");
  const server = createServer(({ method, url = "" }, response) => {
    const isPage = (method === "GET" || method === "HEAD") && url.split("?")[0] === "/metrics";
    const type = isPage ? "text/plain; version=0.0.4; charset=utf-8" : "text/plain";
    response.writeHead(isPage ? 200 : 404, { "content-type": type });
    response.end(isPage ? page() : "the metrics are at /metrics\n");
  });
  const name = host.includes(":") ? `[${host}]` : host;
  await new Promise<void>((resolve, reject) => {
    server.on("error", reject);
    server.listen(port, host, resolve);
  }).catch(({ message }: Error) => {
    usageError(`cannot serve metrics on ${name}:${port}, so choose another address: ${message}`);
  });
  return {
    url: `http://${name}:${(server.address() as AddressInfo).port}/metrics`,
    [Symbol.asyncDispose]: () =>
      new Promise<void>((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
};
