// The baseline of the replication benchmark: the same bytes and fsyncs over the runtime's TLS,
// without Felix.

import { provideCertificates } from "../../support/certificates.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { Child } from "../child.ts";
import type { Contender } from "./contender.ts";

/** Starts a leader with two followers and a standalone leader. Disposing `resources` stops them. */
export async function startBare(resources: AsyncDisposableStack): Promise<Contender[]> {
  const { path } = resources.use(await temporaryFolder("felix-copies-"));
  const { caFile, certFile, keyFile } = await provideCertificates(path);
  async function start(name: string, ...followers: number[]) {
    const args = [certFile, keyFile, caFile, `${path}/${name}`, ...followers.map(String)];
    const child = resources.use(Child.module("raw/tls_replica.ts", args));
    return { pid: child.pid, ...await child.answer<{ port: number }>() };
  }
  const followers = [(await start("a")).port, (await start("b")).port];
  const leaders = [
    {
      name: "bare",
      durability: "fsynced by two processes of three",
      ...await start("c", ...followers),
    },
    { name: "bare, one copy", durability: "fsynced by the one process", ...await start("d") },
  ];
  return leaders.map(({ name, durability, port, pid }) => ({
    name,
    durability: `${durability} (node:tls and a file, without Felix)`,
    load: "raw/tls_load.ts",
    target: () => Promise.resolve({ hostname: "127.0.0.1", port, caFile }),
    leader: () => Promise.resolve(pid),
  }));
}
