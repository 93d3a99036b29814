// Entry point of an additional broker worker: an event loop with its own listener, which serves its
// share of the shards until the main thread stops it. Workers share no memory.

import { createProcessLog, EXIT, exitOnInternalErrors } from "@felix/service";
import type { Logger } from "@felix/service";
import { measureLoopLag } from "../../metrics/loop_lag.ts";
import { WorkerMap } from "./worker_map.ts";
import { keyFetch, listen, makeParts, metricsOf } from "../assemble.ts";
import type { Parts, Serving } from "../assemble.ts";
import { applyCatalog, reloadCatalog } from "../catalog_reload.ts";
import { realHost } from "../host.ts";
import { openStorage } from "../storage.ts";
import type { WorkerOrder, WorkerReport, WorkerStart } from "./worker_messages.ts";

/** The global scope of a worker, declared here because this build uses the window types. */
interface WorkerScope {
  onmessage: ((event: MessageEvent<WorkerOrder>) => void) | null;
  postMessage(report: WorkerReport): void;
  close(): void;
}

const scope = globalThis as unknown as WorkerScope;

function end(code: number, forced: readonly string[] = []): void {
  scope.postMessage({ type: "ended", code, forced });
  scope.close();
}

async function run({ number, settings: all, prepared, tls }: WorkerStart): Promise<void> {
  const { quicBind: { hostname, port } } = all;
  const settings = { ...all, quicBind: { hostname, port: port === 0 ? 0 : port + number } };
  const log = createProcessLog("broker", settings, { worker: number + 1 });
  exitOnInternalErrors(globalThis, log, () => end(EXIT.internal));
  const { durableStorageDir } = settings;
  const host = realHost(settings, prepared.keyServerCa);
  const storage = durableStorageDir === null
    ? null
    : await openStorage(settings, host.disk, durableStorageDir, log, number);
  if (storage === null && durableStorageDir !== null) return end(EXIT.failed);
  const map = new WorkerMap(number, settings.workers);
  const parts = makeParts(settings, storage?.store ?? null, map, log);
  if (prepared.catalog !== null) {
    await applyCatalog(parts.catalog, prepared.catalog, settings.catalogFile, log);
  }
  const fetchKeys = keyFetch(settings, prepared, host.fetch);
  const serving = await listen(parts, host, prepared, tls, fetchKeys);
  if (serving === null) {
    await storage?.close();
    return end(EXIT.failed);
  }
  const stopLag = measureLoopLag(parts.metrics.process.eventLoopLag);
  const forced = await serve(parts, serving, map, log);
  serving.stopPrefetching();
  stopLag();
  await parts.catalog.close();
  const closed = storage === null || await storage.close();
  end(closed ? EXIT.clean : EXIT.failed, forced);
}

/** Serves the main thread's messages until stopped; returns the subsystems that did not drain. */
function serve(
  parts: Parts,
  { broker, renewCertificate }: Serving,
  map: WorkerMap,
  log: Logger,
): Promise<readonly string[]> {
  const page = metricsOf(parts, null);
  let reloading = Promise.resolve();
  let draining: Promise<void> | null = null;
  return new Promise((resolve) => {
    scope.onmessage = ({ data: order }) => {
      switch (order.type) {
        case "addresses":
          return map.setAddresses(order.addresses);
        case "reload":
          reloading = reloading.then(() => reloadCatalog(parts.settings, parts.catalog, log));
          return;
        case "certificate":
          return renewCertificate(order.tls);
        case "scrape":
          return scope.postMessage({ type: "metrics", values: page.read() });
        case "stop":
          draining ??= broker.drain(order.budgetMs).then(({ forced }) => resolve(forced));
          if (order.budgetMs === 0) broker.close();
      }
    };
    scope.postMessage({ type: "serving", port: broker.port });
  });
}

scope.onmessage = ({ data: order }) => {
  if (order.type === "start") run(order.start);
};
