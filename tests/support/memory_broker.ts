// A development broker inside the test's own process, for runs without permissions: the production
// start-up and shutdown path, on an in-memory network and disk. There is no TLS.

import { createLog } from "@felix/service";
import type { ProbeRoutes, RequestActions } from "@felix/service";
import { SimulatedDisk } from "@felix/storage";
import type { Transport } from "@felix/transport";
import { createCertificateAuthority } from "@felix/transport/certificates";
import { type MemoryHost, MemoryLink, MemoryNetwork } from "@felix/transport/memory";
import type { CatalogFile } from "../../broker/catalog/catalog_file.ts";
import { loadConfig, type LoadedConfig } from "../../broker/config/load.ts";
import { signDevelopmentToken } from "../../broker/dev/development_token.ts";
import type { DevelopmentTokenRequest } from "../../broker/dev/development_token.ts";
import type { BrokerHost } from "../../broker/process/host.ts";
import { runBroker } from "../../broker/process/run.ts";
import { within } from "./poll.ts";

const KEYS_URL = "http://keys.invalid/jwks.json";
const KEY_ID = "test";
/** The in-memory broker reads only this certificate's expiry date. */
const CERTIFICATE = await createCertificateAuthority("In memory");
const KEYS = await crypto.subtle.generateKey("Ed25519", true, ["sign", "verify"]) as CryptoKeyPair;
const { x } = await crypto.subtle.exportKey("jwk", KEYS.publicKey);
const KEY_SET = {
  keys: [{ kty: "OKP", kid: KEY_ID, alg: "EdDSA", use: "sig", crv: "Ed25519", x }],
};

/** The path between a distant client and the broker. */
export class Path {
  readonly up: MemoryLink | undefined;
  readonly down: MemoryLink | undefined;

  /** Without `bitsPerSecond`, the bandwidth is unlimited. */
  constructor(readonly roundTripMs: number, bitsPerSecond?: number) {
    if (bitsPerSecond === undefined) return;
    [this.up, this.down] = [new MemoryLink(bitsPerSecond), new MemoryLink(bitsPerSecond)];
  }
}

/** A process on the in-memory network. */
class Host implements MemoryHost {
  readonly address = "127.0.0.1";
  isDead = false;
  readonly #timers = new Set<ReturnType<typeof setTimeout>>();

  constructor(readonly path?: Path) {}

  nowMs(): number {
    return performance.now();
  }

  after(delayMs: number, task: () => void): void {
    if (this.isDead) return;
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      task();
    }, delayMs);
    this.#timers.add(timer);
  }

  latencyMs(to: MemoryHost): number | null {
    const { isDead, path = this.path } = to as Host;
    return this.isDead || isDead ? null : (path?.roundTripMs ?? 0) / 2;
  }

  linkTo(to: MemoryHost): MemoryLink | undefined {
    return this.path?.up ?? (to as Host).path?.down;
  }

  die(): void {
    this.isDead = true;
    for (const timer of this.#timers) clearTimeout(timer);
  }
}

/** The disk and network, which outlive a broker's restarts. */
export class MemoryMachine {
  readonly network = new MemoryNetwork();
  disk = new SimulatedDisk();
  readonly ca: string = CERTIFICATE.cert;
  readonly #clients: Host[] = [];
  /** The transport with which clients reach the broker. */
  readonly transport: Transport = this.transportOver();

  /** The transport of a new client host at the end of `path`. */
  transportOver(path?: Path): Transport {
    const host = new Host(path);
    this.#clients.push(host);
    return this.network.transport(host);
  }

  /** A token that the broker accepts. */
  sign(request: DevelopmentTokenRequest): Promise<string> {
    return signDevelopmentToken({ kid: KEY_ID, privateKey: KEYS.privateKey }, request);
  }

  /** Ends the timers of the clients' connections. */
  close(): void {
    for (const host of this.#clients) host.die();
  }
}

/** One in-process run of a broker, with the same interface as `ServerProcess`. */
export class MemoryBroker {
  stdout = "";
  stderr = "";
  status: Deno.CommandStatus | null = null;
  readonly #machine: MemoryMachine;
  readonly #host = new Host();
  readonly #serving = Promise.withResolvers<RequestActions>();
  readonly #running: Promise<void>;
  #probes: ProbeRoutes | null = null;

  /** Starts the broker with the settings in `env`. @throws {ConfigError} */
  constructor(machine: MemoryMachine, env: Readonly<Record<string, string>>, catalog: CatalogFile) {
    this.#machine = machine;
    const input = { args: [], env: { FELIX_JWKS_URL: KEYS_URL, ...env }, readFile: () => null };
    const { settings } = loadConfig(input) as LoadedConfig;
    const staleMaxSeconds = settings.jwksStaleMaxSeconds;
    const keySource = { kind: "url", url: KEYS_URL, staleMaxSeconds } as const;
    const prepared = { tls: CERTIFICATE, peerTls: null, keySource, keyServerCa: null, catalog };
    const write = (line: string): void => void (this.stdout += line);
    const log = createLog({ component: "broker", filter: settings.log, format: "json", write });
    this.#running = runBroker(settings, prepared, log, this.#brokerHost()).then(async (code) => {
      // Let the broker's last packets arrive.
      await new Promise((resolve) => setTimeout(resolve, 5));
      this.#disconnect();
      this.status = { code, success: code === 0, signal: null };
    });
  }

  /** Resolves when the broker is serving or has exited. */
  async started(): Promise<void> {
    await Promise.race([this.#serving.promise, this.#running]);
  }

  /** Requests `path` from the broker's probe routes. */
  async probe(path: string): Promise<Response> {
    const answer = await this.#probes![path as keyof ProbeRoutes]();
    return typeof answer === "string" ? new Response(answer) : answer;
  }

  /** SIGKILL disconnects the broker from network and disk at once; other signals make it drain. */
  signal(signal: Deno.Signal): void {
    if (this.status !== null) return;
    const stop = () => void this.#serving.promise.then((actions) => actions.stop(signal));
    stop();
    if (signal !== "SIGKILL" || this.#host.isDead) return;
    this.#disconnect();
    this.#machine.disk = this.#machine.disk.afterCrash({ names: "kept", data: "kept" });
    // A second stop request skips the drain.
    stop();
  }

  async ended(deadlineMs = 60_000): Promise<Deno.CommandStatus> {
    await within(this.#running, "the end of the broker", deadlineMs);
    return this.status!;
  }

  async stop(deadlineMs?: number): Promise<number> {
    this.signal("SIGTERM");
    return (await this.ended(deadlineMs)).code;
  }

  #disconnect(): void {
    this.#host.die();
    this.#machine.network.release(this.#host);
  }

  #brokerHost(): BrokerHost {
    const transport = this.#machine.network.transport(this.#host);
    return {
      disk: this.#machine.disk,
      clientTransport: transport,
      peerTransport: transport,
      fetch: () => Promise.resolve(Response.json(KEY_SET)),
      readText: () => null,
      replaceText: () => {},
      listenToRequests: () => ({
        toldToStop: new AbortController().signal,
        handle: this.#serving.resolve,
        close: () => {},
      }),
      listenToProbes: (routes) => {
        this.#probes = routes;
        return Promise.resolve({ address: "none", port: 0, stop: () => Promise.resolve(0) });
      },
    };
  }
}
