// One control plane instance: its listeners and graceful shutdown (spec/controlplane.md §1, §12).
// On shutdown it fails readiness, keeps serving until clients notice, ends waiting requests, and
// then closes.

import { Listener, listenToProbes, readKeyPair, readPem } from "@felix/service";
import type { Answer, Credentials } from "@felix/service";
import { LeaderLoops } from "../leader/leader_loops.ts";
import { assemble } from "./assemble.ts";
import type { Assembly, InstanceOptions } from "./assemble.ts";
import type { InstanceMetrics } from "./instance_metrics.ts";
import type { ControlPlaneSettings } from "./settings.ts";

const LAST_SCRAPE_MS = 1000;

interface Listeners {
  readonly api: Listener;
  readonly metrics: Listener;
  /** The bootstrap listener; `null` if it is disabled. */
  readonly bootstrap: Listener | null;
}

export class Instance {
  readonly listeners: Listeners;
  readonly #options: InstanceOptions;
  readonly #counts: InstanceMetrics;
  readonly #loops: LeaderLoops;
  readonly #draining: AbortController;
  readonly #closing: AbortController;

  private constructor(
    options: InstanceOptions,
    listeners: Listeners,
    { counts, loops }: Assembly,
    going: { readonly draining: AbortController; readonly closing: AbortController },
  ) {
    this.#options = options;
    this.listeners = listeners;
    this.#counts = counts;
    this.#draining = going.draining;
    this.#closing = going.closing;
    this.#loops = new LeaderLoops(loops);
  }

  /** Starts serving. Throws the listener's error if an address is in use. */
  static async start(options: InstanceOptions): Promise<Instance> {
    const { settings, store, certificates } = options;
    const going = { draining: new AbortController(), closing: new AbortController() };
    const assembly = assemble(options, {
      draining: going.draining.signal,
      closing: going.closing.signal,
    });
    const { api, bootstrap, probes, counts } = assembly;
    if (store.certified !== undefined) certificates.add(store.certified);
    const counted: Answer = async (request, remote) => {
      const response = await api.fetch(request, remote);
      counts.answered(response.status);
      return response;
    };
    // Starts first and stops last, so that probes cover the other listeners' whole lifetime.
    const metrics = await listenToProbes(settings.metricsBind, probes);
    return new Instance(
      options,
      {
        metrics,
        api: await listen("api", options, settings.bind, counted, apiCredentials(settings)),
        bootstrap: bootstrap === null ? null : await listen(
          "bootstrap",
          options,
          settings.bootstrapBind,
          (request, remote) => bootstrap.fetch(request, remote),
          bootstrapCredentials(settings),
        ),
      },
      assembly,
      going,
    );
  }

  /** Shuts down gracefully. Aborting `abortWaits` skips the pre-drain delay. */
  async stop(abortWaits: AbortSignal): Promise<void> {
    const { settings: { predrainMs, drainMs }, store, certificates, log } = this.#options;
    const { api, bootstrap, metrics } = this.listeners;
    certificates.close();
    this.#draining.abort();
    log.info("shutting down", { serves_on_ms: predrainMs });
    await pause(predrainMs, abortWaits);
    this.#closing.abort();
    await this.#loops.stop();
    const deadline = AbortSignal.timeout(drainMs);
    const listeners = [api, bootstrap].filter((listener) => listener !== null);
    const cut = await Promise.all(listeners.map((listener) => listener.stop(deadline)));
    const lost = cut.reduce((sum, requests) => sum + requests, 0);
    this.#counts.cut(lost);
    if (lost > 0) {
      log.warn("in-flight requests were cancelled", { requests: lost, after_ms: drainMs });
    }
    await store.close();
    await metrics.stop(AbortSignal.timeout(LAST_SCRAPE_MS));
  }
}

/** Answers requests over TLS if there are credentials. */
async function listen(
  name: string,
  { certificates }: InstanceOptions,
  address: { readonly hostname: string; readonly port: number },
  answer: Answer,
  read: (() => Credentials) | null,
): Promise<Listener> {
  if (read === null) return await Listener.open(address, answer);
  const shown = read();
  const listener = await Listener.open(address, answer, shown);
  certificates.add({ name, shown, read, show: (next) => listener.show(next) });
  return listener;
}

function apiCredentials({ tlsCert: cert, tlsKey: key }: ControlPlaneSettings) {
  if (cert === null || key === null) return null;
  return () => readKeyPair("FELIX_CONTROLPLANE_TLS", { cert, key });
}

function bootstrapCredentials(settings: ControlPlaneSettings) {
  const { bootstrapTlsCert: cert, bootstrapTlsKey: key, bootstrapTlsClientCa: ca } = settings;
  if (cert === null || key === null || ca === null) return null;
  return () => ({
    ...readKeyPair("FELIX_BOOTSTRAP_TLS", { cert, key }),
    ca: readPem("FELIX_BOOTSTRAP_TLS_CLIENT_CA", ca),
  });
}

function pause(ms: number, abortWaits: AbortSignal): Promise<void> {
  if (ms === 0 || abortWaits.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      abortWaits.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    abortWaits.addEventListener("abort", end);
  });
}
