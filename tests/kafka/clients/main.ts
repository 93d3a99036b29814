// `deno task test kafka-clients [NAME...]`: third-party Kafka clients against three servers on
// default settings. Without a name, every check runs. Rule: each check has a cluster of its own.

import { assertEquals } from "@std/assert";
import { checkConnect } from "./connect.ts";
import { checkFranzGoTests } from "./franz_go_tests.ts";
import * as install from "./install.ts";
import { checkKills } from "./kills.ts";
import { checkMirror } from "./mirror.ts";
import { checkRebalance, driverOf, kcatDriver } from "./rebalance.ts";
import { checkStreamMirror } from "./stream_mirror.ts";
import { checkStreams } from "./streams.ts";
import { checkRefusal, checkTools } from "./tools.ts";
import { inWorld, type World } from "./world.ts";

/** A check that installs its client before it starts a cluster. */
function withClient<Client>(
  installClient: () => Promise<Client>,
  check: (world: World, client: Client) => Promise<void>,
): () => Promise<void> {
  return async () => {
    const client = await installClient();
    await inWorld((world) => check(world, client));
  };
}

const CHECKS: Readonly<Record<string, () => Promise<void>>> = {
  "kcat": withClient(install.kcat, (world, kcat) => checkRebalance(world, kcatDriver(kcat))),
  "kafkajs": withClient(
    install.kafkaJs,
    (world, driver) => checkRebalance(world, driverOf(driver)),
  ),
  "franz-go": withClient(
    install.franzGo,
    (world, driver) => checkRebalance(world, driverOf(driver)),
  ),
  "confluent-kafka": withClient(install.confluentKafka, async (world, driver) => {
    await checkRebalance(world, driverOf(driver));
    await checkRefusal(world, `${driver} transact`, /TRANSACTIONAL_ID_AUTHORIZATION_FAILED/);
    await checkRefusal(world, `${driver} consume-new-protocol orders`, /version not supported/i);
  }),
  "java": withClient(install.kafkaTools, async (world, java) => {
    const driver = `${java} '${install.DRIVERS}/Driver.java'`;
    await checkRebalance(world, driverOf(driver));
    await checkRefusal(world, `${driver} transact`, /TransactionalIdAuthorizationException/);
    await checkRefusal(
      world,
      `${driver} consume-new-protocol orders`,
      /UnsupportedVersionException: .*group.protocol=classic/,
    );
  }),
  "tools": withClient(install.kafkaTools, checkTools),
  "kills": withClient(install.kafkaTools, checkKills),
  "streams": withClient(async () => ({
    tools: await install.kafkaTools(),
    streams: await install.kafkaStreams(),
  }), checkStreams),
  "mirror": withClient(async () => ({
    tools: await install.kafkaTools(),
    mirror: await install.mirrorMaker(),
  }), checkMirror),
  "stream-mirror": withClient(install.kafkaJs, checkStreamMirror),
  "franz-go-tests": withClient(install.franzGoTests, checkFranzGoTests),
  "connect": withClient(async () => ({
    java: await install.kafkaConnect(),
    kcat: await install.kcat(),
    postgres: await install.postgres(),
  }), checkConnect),
};

const names = Object.keys(CHECKS);
const unknown = Deno.args.filter((name) => !names.includes(name));
assertEquals(unknown, [], `no check is named ${unknown}; the names are ${names.join(", ")}`);
for (const name of Deno.args.length > 0 ? Deno.args : names) Deno.test(name, CHECKS[name]!);
