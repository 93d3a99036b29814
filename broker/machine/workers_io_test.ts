// The files of a machine's workers: its certificate, and the directories of surplus workers.

import { ConfigError } from "@felix/service";
import { createCertificateAuthority, issueCertificate } from "@felix/transport/certificates";
import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { ControlPlaneError } from "../cluster/control_plane/control_plane_client.ts";
import type { Machine } from "./plan.ts";
import { retireSurplus } from "./retirement.ts";
import { checkCertificate } from "./workers.ts";

function machineIn(directory: string): Machine {
  return { cluster: { id: 1 }, directory, dataDirectory: directory, workers: 1 } as Machine;
}

Deno.test("a certificate lacking a worker's name is refused, with the command to run", async () => {
  await using folder = await temporaryFolder();
  const ca = await createCertificateAuthority("test");
  const { cert } = await issueCertificate(ca, { names: ["node-1"] });
  Deno.writeTextFileSync(`${folder.path}/cert.pem`, cert);
  assertThrows(() => checkCertificate(machineIn(folder.path), 2), ConfigError, "cluster renew");
});

/** Retires worker 2, whose deletion is refused once; returns the starts, stops and deletions. */
async function retire(directory: string): Promise<string[]> {
  const events: string[] = [];
  const node = { node_id: "node-1.worker-2", status: { lifecycle: "draining" } };
  let drains = 0;
  const answer = (method: string, path: string): unknown => {
    if (path.includes("/drain?")) drains++;
    if (method !== "DELETE") return { node, items: path.includes("?") ? [{ node }] : [] };
    if (events.push("delete") < 4) throw new ControlPlaneError("it has a shard", 409);
  };
  await retireSurplus({
    machine: machineIn(directory),
    ask: (method, path) => Promise.try(() => answer(method, path) as never),
    start: (worker) => {
      events.push(`start ${worker}`);
      const signal = (): void => {
        events.push("stop");
        child.hasExited = true;
      };
      const child = { hasExited: false, status: Promise.resolve(), signal };
      return child;
    },
    pause: () => Promise.resolve(true),
    print: () => {},
  });
  assertEquals(drains, 1, "a worker that is listed as draining may be a last resort");
  return events;
}

Deno.test("a surplus worker is restarted until its shards are gone, then deleted", async () => {
  await using folder = await temporaryFolder();
  const twice = ["start 2", "stop", "delete", "start 2", "stop", "delete"];
  assertEquals(await retire(folder.path), twice);
  Deno.mkdirSync(`${folder.path}/broker-2`);
  assertEquals(await retire(folder.path), twice);
  const names = [...Deno.readDirSync(folder.path)].map(({ name }) => name);
  assertMatch(`${names}`, /^retired-broker-2-\d+$/);
});
