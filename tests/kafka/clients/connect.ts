// Streams a PostgreSQL table through Debezium with Kafka Connect in distributed mode. Every change
// must arrive in order, across a failover while a worker runs and a worker start right after a
// second failover.

import { assertEquals } from "@std/assert";
import { freePorts } from "../../support/free_ports.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { type Program, until, type World } from "./world.ts";

const TOPIC = "shop.public.orders";

export interface ConnectPrograms {
  readonly java: string;
  readonly kcat: string;
  /** The folder of PostgreSQL's programs. */
  readonly postgres: string;
}

export async function checkConnect(world: World, programs: ConnectPrograms): Promise<void> {
  const [databasePort, restPort] = await freePorts(2) as [number, number];
  await using data = await temporaryFolder();
  await using stack = new AsyncDisposableStack();
  const database = await startPostgres(world, programs.postgres, data.path, databasePort);
  stack.defer(async () => void await database.stop("SIGQUIT"));
  const sql = (statements: string) =>
    world.run(
      `'${programs.postgres}/psql' -X -h 127.0.0.1 -p ${databasePort} -U postgres -d postgres ` +
        `-c "${statements}"`,
    );
  await until("PostgreSQL", () => sql("select 1"));
  await sql(
    "create table orders (id int primary key, item text); insert into orders values (1, 'tea')",
  );

  const expected: string[] = [];
  const expectChanges = async (...changes: string[]) => {
    expected.push(...changes);
    const found = await until(`the changes ${changes}`, async () => {
      const found = await changesOf(world, programs.kcat);
      return found.includes(changes.at(-1)!) && found;
    });
    assertEquals(found, expected);
  };
  const startWorker = (name: string) =>
    stack.use(world.start(
      name,
      `${programs.java} org.apache.kafka.connect.cli.ConnectDistributed worker.properties`,
    ));
  const connector = `http://127.0.0.1:${restPort}/connectors/shop`;

  await configureWorker(world, restPort);
  const worker = startWorker("worker");
  await until("the connector", async () => {
    const response = await fetch(`${connector}/config`, {
      method: "PUT",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(connectorSettings(databasePort)),
    });
    return assertEquals(response.ok, true, await response.text()) ?? true;
  });
  await expectChanges("1 r tea");
  await sql("insert into orders values (2, 'milk'); update orders set item = 'rice' where id = 2");
  await sql("delete from orders where id = 1");
  await expectChanges("2 c milk", "2 u rice", "1 d", "1 tombstone");

  const leader = await world.leaderOf(TOPIC, 0);
  await world.machines.kill(leader);
  await sql("insert into orders values (3, 'salt')");
  await expectChanges("3 c salt");
  await world.restart(leader);

  // Restart the Connect worker right after a failover. At startup it reads its topics up to their
  // end offsets, and must not hang on the last offset, which after a failover holds no record.
  await worker.stop();
  await world.machines.kill(await world.leaderOf("connect-configs", 0));
  await sql("delete from orders where id = 2");
  startWorker("restarted-worker");
  await expectChanges("2 d", "2 tombstone");
  await until("a running task", async () => {
    const { tasks } = await (await fetch(`${connector}/status`)).json();
    return tasks[0].state === "RUNNING";
  });
}

async function startPostgres(
  world: World,
  programs: string,
  data: string,
  port: number,
): Promise<Program> {
  // PostgreSQL refuses to run as root, so under root run it as the user `postgres`.
  const isRoot = await world.run("id -u") === "0\n";
  if (isRoot) await world.run(`chown postgres '${data}'`);
  const asOwner = isRoot ? "setpriv --reuid postgres --regid postgres --clear-groups" : "";
  await world.run(`cd /; ${asOwner} '${programs}/initdb' -D '${data}' -U postgres -A trust -N`);
  return world.start(
    "postgres",
    `${asOwner} '${programs}/postgres' -D '${data}' -h 127.0.0.1 -p ${port} -k '' ` +
      "-c wal_level=logical",
  );
}

async function configureWorker(world: World, restPort: number): Promise<void> {
  const connection = await world.read("java.properties");
  await world.write("worker.properties", [
    ...["", "producer.", "consumer.", "admin."]
      .flatMap((client) => connection.map((line) => client + line)),
    // Enable idempotence, which Connect turns off, so that a failover cannot repeat a change.
    "producer.enable.idempotence=true",
    `listeners=http://127.0.0.1:${restPort}`,
    "group.id=connect",
    "config.storage.topic=connect-configs",
    "offset.storage.topic=connect-offsets",
    "status.storage.topic=connect-status",
    "plugin.discovery=service_load",
    ...["key", "value"].flatMap((part) => [
      `${part}.converter=org.apache.kafka.connect.json.JsonConverter`,
      `${part}.converter.schemas.enable=false`,
    ]),
  ]);
}

function connectorSettings(databasePort: number): Record<string, string | number> {
  return {
    "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
    "database.hostname": "127.0.0.1",
    "database.port": databasePort,
    "database.user": "postgres",
    "database.dbname": "postgres",
    "plugin.name": "pgoutput",
    "topic.prefix": "shop",
    "topic.creation.default.partitions": 1,
    "topic.creation.default.replication.factor": 3,
  };
}

/** The topic's records, as `ID OPERATION ITEM` or `ID tombstone`. */
async function changesOf(world: World, kcat: string): Promise<string[]> {
  const text = await world.run(
    `timeout 10 ${kcat} -F librdkafka.properties -C -t ${TOPIC} -e -Z -f '[%k,%s]\\n'`,
  );
  return text.split("\n").slice(0, -1).map((line) => {
    const [{ id }, change] = JSON.parse(line.replace(/NULL]$/, "null]"));
    if (change === null) return `${id} tombstone`;
    return `${id} ${change.op} ${change.after?.item ?? ""}`.trim();
  });
}
