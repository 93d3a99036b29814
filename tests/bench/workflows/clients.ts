// The clients and workers of `bench workflows`, for Node. Each peer has its fastest durable mode:
// Restate a plain service over keep-alive HTTP, and DBOS no queue, so that its caller runs it.
// deno-lint-ignore-file no-explicit-any -- the peers' libraries are loaded without their types

import type { ConnectOptions, QueueHandle } from "@felix/client";
import { once } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { createServer } from "node:http2";
import { createRequire } from "node:module";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { poll } from "../../support/poll.ts";
import { type Input, queueOf, WORKER_COUNTS, workflow } from "./rows.ts";

/** The peers' npm packages, which the repository's locks do not hold. */
export const PACKAGES = new URL("../../../.peers/workflows/node_modules/", import.meta.url);
const CLIENT = new URL("../../../dist/felix/lib/client/mod.js", import.meta.url);
const require = createRequire(PACKAGES);

export interface Started {
  result(): Promise<unknown>;
  /** Sends the value 1 to the wait with that address. */
  send(address: string): Promise<unknown>;
}

export type Start = (input: Input, workers: number) => Promise<Started>;

async function felix(options: ConnectOptions): Promise<Start> {
  const { connect }: typeof import("@felix/client") = await import(CLIENT.href);
  const queues = new Map<number, QueueHandle<Input>>();
  for (const workers of WORKER_COUNTS) {
    for (let count = 0; count < workers; count++) {
      const queue = (await connect(options)).queue<Input>(queueOf(workers));
      queues.set(workers, queue);
      queue.work((job) =>
        workflow({
          step: (name, work) => job.step(name, work) as ReturnType<typeof work>,
          sleep: (name, ms) => job.sleep(name, ms),
          wait(name, announce) {
            announce(name);
            return job.waitFor<number>(name);
          },
        }, job.data), { concurrency: 64 });
    }
  }
  return async (input, workers) => {
    const job = await queues.get(workers)!.add(input);
    return { result: () => job.result(), send: (name) => job.send(name, 1) };
  };
}

async function restate({ ingress, admin }: { ingress: number; admin: number }): Promise<Start> {
  const sdk = require("@restatedev/restate-sdk");
  const run = (context: any, input: Input) =>
    workflow({
      step: (name, work) => context.run(name, work),
      sleep: (_, ms) => context.sleep(ms),
      wait(_, announce) {
        const { id, promise } = context.awakeable();
        announce(id);
        return promise;
      },
    }, input);
  const services = [sdk.service({ name: "flows", handlers: { run } })];
  const server = createServer(sdk.createEndpointHandler({ services }));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const agent = new Agent({ keepAlive: true });
  const headers = { "content-type": "application/json" };
  const post = async (port: number, path: string, body: unknown): Promise<unknown> => {
    const sent = request({ host: "127.0.0.1", port, path, agent, method: "POST", headers });
    const [response] = await once(sent.end(JSON.stringify(body)), "response") as [IncomingMessage];
    const answer = await text(response);
    if (response.statusCode! >= 300) throw new Error(answer);
    return answer && JSON.parse(answer);
  };
  const uri = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const starting = { what: "Restate", everyMs: 200, deadlineMs: 120_000 };
  await poll(() => post(admin, "/deployments", { uri }), starting);
  await poll(() => post(ingress, "/flows/run", { kind: "steps", length: 1 }), starting);
  return (input) => {
    const result = post(ingress, "/flows/run", input);
    const send = (id: string) => post(ingress, `/restate/awakeables/${id}/resolve`, 1);
    return Promise.resolve({ result: () => result, send });
  };
}

async function dbos({ port }: { port: number }): Promise<Start> {
  const { DBOS } = require("@dbos-inc/dbos-sdk");
  const run = DBOS.registerWorkflow((input: Input) =>
    workflow({
      step: (name, work) => DBOS.runStep(work, { name }),
      sleep: (_, ms) => DBOS.sleep(ms),
      wait(name, announce) {
        announce(name);
        return DBOS.recv(name, 600);
      },
    }, input), { name: "run" });
  DBOS.setConfig({
    name: "flows",
    systemDatabaseUrl: `postgresql://postgres@127.0.0.1:${port}/flows`,
    runAdminServer: false,
    enableOTLP: false,
    logLevel: "error",
  });
  await DBOS.launch();
  return async (input) => {
    const handle = await DBOS.startWorkflow(run)(input);
    const send = (name: string) => DBOS.send(handle.workflowID, 1, name);
    return { result: () => handle.getResult(), send };
  };
}

export const CLIENTS = { Felix: felix, Restate: restate, DBOS: dbos };
