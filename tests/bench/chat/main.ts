// Keeps many chat users on one stream, each with its own token, through one nginx to three `felix
// server` nodes, set up as in docs/browser.md. Fails unless every user receives its room's message,
// is refused another room, and stays connected. Run with `deno task bench chat [USERS] [SECONDS]`;
// needs `nginx` on the PATH.

import { connect } from "@felix/client";
import { assertEquals } from "@std/assert";
import { startNginx } from "../../browser/nginx.ts";
import { Machines } from "../../support/clusters/machines.ts";
import { LONG_WAIT } from "../../support/clusters/operations_page.ts";
import { poll, sleep } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { metricIn } from "../../support/servers.ts";
import { Child } from "../child.ts";
import type { ChatCounts, ChatSession } from "./users.ts";

const ROOMS = 1000;
const STEP_USERS = 1000;
const PROCESSES = 2;
const MEBIBYTE = 1024 * 1024;
const hostOf = (address: string) => address.split(":")[0]!;

/** Prints each broker's connections and resident memory. */
async function printBrokers(when: string, brokers: readonly string[], port: number): Promise<void> {
  const figures = await Promise.all(brokers.map(async (address) => {
    const page = await (await fetch(`http://${hostOf(address)}:${port}/metrics`)).text();
    const memory = Math.round(metricIn(page, "process_resident_memory_bytes") / MEBIBYTE);
    return `${metricIn(page, "felix_quic_connections")} connections, ${memory} MiB`;
  }));
  print(`brokers ${when}: ${figures.join("; ")}`);
}

function startUsers(index: number, caFile: string): Child {
  const flags = ["--quiet", "--no-check", "-A", "--import-map=client/browser_imports.json"];
  return new Child({
    command: Deno.execPath(),
    args: ["run", ...flags, "tests/bench/chat/users.ts", `${index}`],
    // Deno copies its CA store for each socket, so limit the store to this one CA.
    env: { DENO_TLS_CA_STORE: "system", SSL_CERT_FILE: caFile, SSL_CERT_DIR: "" },
    cwd: REPOSITORY_ROOT.pathname,
  });
}

async function hold(users: number, seconds: number): Promise<void> {
  await using machines = await Machines.create({});
  await machines.launch([1, 2, 3], { env: "FELIX_WEB_TRUSTED_PROXIES=127.0.0.0/8" });
  const read = async (name: string) =>
    JSON.parse(await Deno.readTextFile(`${machines.folder}/${name}`));
  await machines.felix("credential create chat --allow 'stream.read,stream.append:chat'");
  const credentials = await read("chat.credentials.json");
  const { brokers, tenant, ca } = credentials;
  const { brokerMetrics } = (await read("prod/node-1/cluster.json")).ports;
  const caFile = `${machines.folder}/ca.pem`;
  await Deno.writeTextFile(caFile, ca);
  const nginx = await startNginx(`${machines.folder}/nginx`, brokers, caFile, hostOf, true);
  await using _nginx = nginx.process;
  const addresses = brokers.map((at: string) => `wss://localhost:${nginx.port}/${hostOf(at)}`);
  const rooms = Array.from({ length: ROOMS }, (_, at) => `rooms.${at}`);
  await using admin = await connect(machines.admin);
  await admin.stream("chat", { create: true }).read({ maxRecords: 1 });
  await using backend = await connect({ credentials });
  await printBrokers("before", brokers, brokerMetrics);

  let startMs = performance.now();
  const lap = (what: string): void => {
    print(`${what} in ${((performance.now() - startMs) / 1000).toFixed(2)} s`);
    startMs = performance.now();
  };
  const sessions: ChatSession[] = [];
  for (let user = 0; user < users; user++) {
    const room = rooms[user % ROOMS]!;
    const allow = [`stream.read,stream.append:filter:chat/${room}`];
    const token = await backend.createToken({ subject: `user-${user}`, allow, ttlMs: 3_600_000 });
    sessions.push({ addresses, tenant, room, other: rooms[(user + 1) % ROOMS]!, token });
  }
  lap(`${users} tokens created`);
  await using stack = new AsyncDisposableStack();
  const children = Array.from(
    { length: PROCESSES },
    (_, index) => stack.use(startUsers(index, nginx.caFile)),
  );
  const ask = async (joining: readonly ChatSession[] = []): Promise<ChatCounts> => {
    const all = await Promise.all(children.map((child, index) => {
      const work = JSON.stringify(joining.filter((_, at) => at % PROCESSES === index));
      return child.ask<ChatCounts>({ work });
    }));
    const sum = (name: keyof ChatCounts) => all.reduce((total, each) => total + each[name], 0);
    return {
      received: sum("received"),
      failures: sum("failures"),
      disconnects: sum("disconnects"),
    };
  };
  const joinAll = async () => {
    for (let at = 0; at < users; at += STEP_USERS) {
      await ask(sessions.slice(at, at + STEP_USERS));
      lap(`users ${at + 1} to ${Math.min(users, at + STEP_USERS)} subscribed`);
    }
  };
  await joinAll().catch(async (error) => {
    await printBrokers("at the failure", brokers, brokerMetrics);
    for (const id of [1, 2, 3]) {
      for (const [line] of machines.log(id).matchAll(/^.*"level":"(warn|error)".*$/gm)) print(line);
    }
    throw error;
  });
  await sleep(1000 * seconds);
  startMs = performance.now();
  await Promise.all(rooms.map((subject) => backend.stream("chat").publish(subject, { subject })));
  await poll(async () => (await ask()).received >= users, { ...LONG_WAIT, everyMs: 20 });
  lap(`after ${seconds} s idle, every user received its room's message`);
  await printBrokers("with users", brokers, brokerMetrics);
  assertEquals(await ask(), { received: users, failures: 0, disconnects: 0 });
}

if (import.meta.main) await hold(Number(Deno.args[0] ?? 5000), Number(Deno.args[1] ?? 90));
