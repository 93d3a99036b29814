// A real Kubernetes API server with etcd and the controllers, on loopback addresses. There is no
// kubelet, so no container runs: this file reports pods as ready and claims as bound instead.

import { assert } from "@std/assert";
import { generateKeyPairSync } from "node:crypto";
import { freePorts } from "../support/free_ports.ts";
import { poll, sleep } from "../support/poll.ts";

/** The deadline of a wait for Kubernetes. */
export const WAIT = { everyMs: 250, deadlineMs: 180_000 };

/** The parts of a pod or a claim that decide its status. */
interface Waiting {
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec: { readonly restartPolicy?: string; readonly resources?: { requests: unknown } };
  readonly status: { readonly phase: string };
}

/** The status that a kubelet or a provisioner would report, by resource. */
const STATUS: Readonly<Record<string, (spec: Waiting["spec"]) => unknown>> = {
  pods: ({ restartPolicy }) =>
    restartPolicy === "Never"
      ? { phase: "Succeeded" }
      : { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
  persistentvolumeclaims: ({ resources }) => ({ phase: "Bound", capacity: resources?.requests }),
};

/** A cluster whose files are in `folder`, which is also the working directory of its commands. */
export class Kubernetes implements AsyncDisposable {
  readonly #folder: string;
  readonly #token = crypto.randomUUID();
  readonly #running = new AsyncDisposableStack();

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Starts the servers, and waits until the API answers. */
  async start(): Promise<void> {
    const [storePort, peerPort, apiPort] = await freePorts(3);
    const store = `http://127.0.0.1:${storePort}`;
    const server = `https://127.0.0.1:${apiPort}`;
    this.#writeCredentials(server);
    this.#serve(`etcd --unsafe-no-fsync --listen-client-urls ${store}
      --advertise-client-urls ${store} --listen-peer-urls http://127.0.0.1:${peerPort}`);
    this.#serve(`kube-apiserver --etcd-servers ${store} --bind-address 127.0.0.1
      --secure-port ${apiPort} --advertise-address 127.0.0.1 --endpoint-reconciler-type none
      --cert-dir . --token-auth-file tokens.csv --service-cluster-ip-range 10.96.0.0/16
      --service-account-key-file accounts.key --service-account-signing-key-file accounts.key
      --service-account-issuer ${server} --authorization-mode RBAC`);
    await poll(() => this.type("kubectl get --raw /readyz || ! tail -n 3 etcd.log kube-*.log"), {
      ...WAIT,
      everyMs: 1000,
    });
    this.#serve(`kube-controller-manager --kubeconfig config --secure-port 0 --leader-elect=false
      --controllers statefulset,job,garbagecollector,serviceaccount,disruption`);
    const stopping = new AbortController();
    const reporting = this.#reportStatus(server, stopping.signal);
    this.#running.defer(() => {
      stopping.abort();
      return reporting;
    });
  }

  /** Runs shell commands that must succeed, and returns their standard output. */
  async type(commands: string): Promise<string> {
    const output = await this.#shell(commands, "piped").output();
    const decoder = new TextDecoder();
    const printed = decoder.decode(output.stdout);
    assert(output.success, `${commands}\n${printed}${decoder.decode(output.stderr)}`);
    return printed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#running.disposeAsync();
  }

  #writeCredentials(server: string): void {
    const write = (name: string, text: string) =>
      Deno.writeTextFileSync(`${this.#folder}/${name}`, text, { mode: 0o600 });
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    write("accounts.key", privateKey.export({ type: "pkcs1", format: "pem" }).toString());
    write("tokens.csv", `${this.#token},admin,1,system:masters\n`);
    const config = {
      "current-context": "test",
      contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
      clusters: [{ name: "test", cluster: { server, "certificate-authority": "apiserver.crt" } }],
      users: [{ name: "test", user: { token: this.#token } }],
    };
    write("config", JSON.stringify(config));
  }

  /** A shell that cannot see the user's own clusters, nor a proxy. */
  #shell(commands: string, output: "piped" | "null"): Deno.Command {
    const folder = this.#folder;
    // `felix` finds its dependencies through HOME and DENO_DIR.
    const inherited = Object.fromEntries(
      Object.entries(Deno.env.toObject()).filter(([name]) => /^(?:PATH|HOME|DENO_DIR)$/.test(name)),
    );
    return new Deno.Command("bash", {
      args: ["-ec", commands],
      cwd: folder,
      clearEnv: true,
      env: { ...inherited, KUBECONFIG: `${folder}/config`, KUBECACHEDIR: `${folder}/cache` },
      stdin: "null",
      stdout: output,
      stderr: output,
    });
  }

  #serve(command: string): void {
    const words = command.split(/\s+/);
    const child = this.#shell(`exec ${words.join(" ")} >${words[0]}.log 2>&1`, "null").spawn();
    let hasEnded = false;
    const ended = child.status.then(() => {
      hasEnded = true;
    });
    this.#running.defer(() => {
      if (!hasEnded) child.kill("SIGKILL");
      return ended;
    });
  }

  async #reportStatus(server: string, signal: AbortSignal): Promise<void> {
    const caCerts = [await Deno.readTextFile(`${this.#folder}/apiserver.crt`)];
    using client = Deno.createHttpClient({ caCerts });
    const headers = {
      authorization: `Bearer ${this.#token}`,
      "content-type": "application/merge-patch+json",
    };
    const request = async (path: string, init: RequestInit = {}) =>
      (await fetch(`${server}/api/v1/${path}`, { client, headers, ...init })).json();
    while (!signal.aborted) {
      for (const [resource, statusOf] of Object.entries(STATUS)) {
        const { items = [] }: { items?: Waiting[] } = await request(resource);
        for (const { metadata, spec, status } of items) {
          if (status.phase !== "Pending") continue;
          const path = `namespaces/${metadata.namespace}/${resource}/${metadata.name}/status`;
          const body = JSON.stringify({ status: statusOf(spec) });
          await request(path, { method: "PATCH", body });
        }
      }
      await sleep(WAIT.everyMs);
    }
  }
}
