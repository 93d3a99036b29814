// The two groups of three members that the Raft bench compares: the replicated store of the
// examples over HTTP, and etcd over gRPC. Both sync every entry on a majority before they answer.

import {
  encodeKeyValueCommand,
  KeyValueMachine,
  RaftMember,
  readMemberSettings,
} from "@felix/raft";
import { RealDisk } from "@felix/storage";
import { Etcd3 } from "etcd3";
import { agreed, threeMembers } from "../../cluster/store_process.ts";
import type { StoreProcess } from "../../cluster/store_process.ts";
import { freePorts } from "../../support/free_ports.ts";
import { poll } from "../../support/poll.ts";

export interface BenchGroup extends AsyncDisposable {
  readonly name: string;
  /** Writes through the leader; fails when there is none. */
  put(key: string, value: string): Promise<void>;
  /** Kills the leader; later `put` calls go to another member. */
  killLeader(): Promise<void>;
}

/** Starts three members of the example key-value store, with their data under `directory`. */
export async function startStore(directory: string): Promise<BenchGroup> {
  const members = await threeMembers(directory);
  for (const member of members) member.start();
  const { leader } = await agreed(members);
  let target: StoreProcess = members[leader - 1]!;
  return {
    name: "felix",
    async put(key, value) {
      if (await target.put(key, value) === null) throw new Error("not written");
    },
    async killLeader() {
      const dead = target;
      target = members.find((member) => member !== dead)!;
      await dead.kill();
    },
    async [Symbol.asyncDispose]() {
      await Promise.all(members.map((member) => member.kill()));
    },
  };
}

/**
 * Starts the example store with its leader in this process, so that writes are proposed without
 * HTTP, as in the control plane. This leader cannot be killed.
 */
export async function startMember(directory: string): Promise<BenchGroup> {
  const [first, ...others] = await threeMembers(directory);
  const variables = new Map(Object.entries(first!.environment));
  variables.set("FELIX_RAFT_INITIAL_CLUSTER_STATE", "new");
  variables.set("FELIX_RAFT_BIND_ADDR", first!.address);
  for (const other of others) {
    // The other members delay their elections, so that the one in this process leads.
    other.settings = {
      FELIX_RAFT_ELECTION_TIMEOUT_MIN_MS: "60000",
      FELIX_RAFT_ELECTION_TIMEOUT_MAX_MS: "120000",
    };
    other.start();
  }
  const member = await RaftMember.start({
    settings: readMemberSettings((name) => variables.get(name), Deno.readTextFileSync),
    machine: new KeyValueMachine(),
    disk: new RealDisk(),
    tell: () => {},
    failed: (error) => {
      throw error;
    },
  });
  await poll(() => member.status.role === "leader" && member.notReady === null);
  return {
    name: "felix, proposed in the leader",
    async put(key, value) {
      await member.write(encodeKeyValueCommand({ op: "put", key, value }));
    },
    killLeader: () => Promise.reject(new Error("the leader is this process")),
    async [Symbol.asyncDispose]() {
      await Promise.all(others.map((other) => other.kill()));
      await member.close();
    },
  };
}

export async function startEtcd(executable: string, directory: string): Promise<BenchGroup> {
  const ports = await freePorts(6);
  const members = [0, 1, 2].map((at) => ({
    name: `m${at}`,
    client: `http://127.0.0.1:${ports[at]}`,
    peer: `http://127.0.0.1:${ports[at + 3]}`,
  }));
  const cluster = members.map(({ name, peer }) => `${name}=${peer}`).join(",");
  const processes = members.map(({ name, client, peer }) =>
    new Deno.Command(executable, {
      args: [
        ...["--name", name, "--data-dir", `${directory}/${name}`, "--log-level", "error"],
        ...["--listen-client-urls", client, "--advertise-client-urls", client],
        ...["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer],
        ...["--initial-cluster", cluster],
      ],
      stdout: "null",
      stderr: "null",
    }).spawn()
  );
  const clients = members.map(({ client }) => new Etcd3({ hosts: client }));
  await poll(async () => {
    await clients[0]!.put("ready").value("yes");
    return true;
  }, { what: "etcd" });
  const { leader } = await clients[0]!.maintenance.status();
  const ids = await Promise.all(
    clients.map(async (client) => (await client.maintenance.status()).header.member_id),
  );
  let target = ids.indexOf(leader);
  return {
    name: "etcd 3.7",
    async put(key, value) {
      await clients[target]!.put(key).value(value);
    },
    async killLeader() {
      const dead = target;
      target = (dead + 1) % clients.length;
      processes[dead]!.kill("SIGKILL");
      await processes[dead]!.status;
    },
    async [Symbol.asyncDispose]() {
      for (const client of clients) client.close();
      for (const process of processes) {
        try {
          process.kill("SIGKILL");
        } catch {
          // The process has already exited.
        }
        await process.status;
      }
    },
  };
}
