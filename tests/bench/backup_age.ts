// The age of the newest backup while `felix backup create --follow` copies 200 shards over a link
// with a round trip of 50 ms. The control is `create` without `--follow` over the same link.

import { delayRelay } from "../support/delay_relay.ts";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { print } from "../support/print.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { median } from "./statistics.ts";

const SHARDS = 200;
const ROUND_TRIP_MS = 50;
/** Under load, every shard is written this often. */
const WRITE_MS = 500;

/** When the newest backup in `path` began; `undefined` if there is none. */
function newestStartMs(path: string): number | undefined {
  const names = Array.from(Deno.readDirSync(path), ({ name }) => name);
  const newest = names.filter((name) => /^backup-\d+\.json$/.test(name)).sort().at(-1);
  if (newest === undefined) return undefined;
  return Date.parse(JSON.parse(Deno.readTextFileSync(`${path}/${newest}`)).content.started_at);
}

/** The ages of the next `count` backups when they appear, and when they are replaced. */
async function agesOf(path: string, count: number) {
  const youngestMs: number[] = [];
  const oldestMs: number[] = [];
  const next = (afterMs: number) =>
    poll(() => {
      const startMs = newestStartMs(path) ?? 0;
      return startMs > afterMs && startMs;
    }, { deadlineMs: 120_000, everyMs: 50 });
  for (let lastMs = await next(Date.now()); youngestMs.length < count;) {
    const startMs = await next(lastMs);
    youngestMs.push(Date.now() - startMs);
    oldestMs.push(Date.now() - lastMs);
    lastMs = startMs;
  }
  return { youngestMs: median(youngestMs)!, oldestMs: median(oldestMs)! };
}

/** Prints the medians of `count` backups, for idle shards and for written ones. */
export async function printBackupAges(count: number): Promise<void> {
  const streams = [{ name: "wide", durable: true, shards: SHARDS }];
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using relay = await delayRelay(broker.port, ROUND_TRIP_MS);
  await using client = await connectTo(broker, { transport: "tcp" });
  await using folder = await temporaryFolder();
  const keys = Array.from({ length: SHARDS }, (_, shard) => shard);
  const write = () =>
    Promise.all(keys.map((shard) => client.stream("wide").publish("x", { shard })));
  const create = (...flags: string[]) =>
    new Deno.Command(Deno.execPath(), {
      args: ["run", "-A", new URL("felix.ts", REPOSITORY_ROOT).pathname, "backup", "create"]
        .concat(folder.path, "--json", flags),
      env: {
        FELIX_BROKERS: `127.0.0.1:${relay.port}`,
        FELIX_SERVER_NAME: "localhost",
        FELIX_AUTH_TENANT: broker.tenant,
        FELIX_AUTH_TOKEN: broker.token,
        FELIX_CA_FILE: broker.caFile,
      },
      stdout: "null",
    }).spawn();

  await write();
  if (!(await create().status).success) throw new Error("felix backup create failed");
  const controlMs = Date.now() - newestStartMs(folder.path)!;
  const seconds = (ms: number) => (ms / 1000).toFixed(1);
  print(`${SHARDS} shards at ${ROUND_TRIP_MS} ms: create takes ${seconds(controlMs)} s`);
  await using _follower = create("--follow", "--keep=2");
  const report = async (load: string): Promise<void> => {
    const { youngestMs, oldestMs } = await agesOf(folder.path, count);
    print(
      `follow, ${load}: a round takes ${seconds(youngestMs)} s, ` +
        `${(youngestMs / controlMs).toFixed(2)} x create; the newest backup is up to ` +
        `${seconds(oldestMs)} s old (medians of ${count})`,
    );
  };
  await report("idle");
  let isWriting = true;
  const writing = (async () => {
    while (isWriting) await Promise.all([write(), new Promise((go) => setTimeout(go, WRITE_MS))]);
  })();
  await report("all written").finally(() => isWriting = false);
  await writing;
}
