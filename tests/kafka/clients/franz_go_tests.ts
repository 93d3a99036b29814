// Runs the franz-go tests that use a broker. Each must pass, or be excluded here with a reason. The
// other franz-go tests are unit tests, some of which dial made-up addresses.

import { assert, assertEquals } from "@std/assert";
import { print } from "../../support/print.ts";
import type { World } from "./world.ts";

const RECORDS = 2000;
const TIMEOUT_SECONDS = 900;
const USES_BROKER = /\b(?:newTestClient|tmpTopic\w*|adm)\(/;

const SHARE_GROUPS = "share groups are not supported";
const COMPRESSED_FETCH = "it expects a compressed batch, and fetch responses are uncompressed";
const NEW_PROTOCOL = "the consumer protocol of KIP-848 is not supported";

/** Tests and subtests that are not run, or that skip themselves. */
const EXCLUDED: Readonly<Record<string, string>> = {
  "TestTxnEtl": "transactions are not supported",
  "TestIssue769": "it sets a dialer, which franz-go does not allow together with TLS settings",
  "TestIssueProduceBrokerTooOldFailsRecords":
    "it skips itself if Produce 2 is listed, and older librdkafka needs Produce 0 to be listed",
  "TestConsumeMaxDecompressBatchBytes": COMPRESSED_FETCH,
  "TestPooling": COMPRESSED_FETCH,
  "TestConsumeRegex": "it expects the topic __consumer_offsets, which does not exist",
  "TestShareGroup": SHARE_GROUPS,
  "TestShareGroupETL": SHARE_GROUPS,
  "TestShareGroupAckOnClose": SHARE_GROUPS,
  "TestShareGroupOffsetsAdmin": SHARE_GROUPS,
  "TestConsumeRegexShareSkipsInternal": SHARE_GROUPS,
  "Test848RegexBrokerResolves": NEW_PROTOCOL,
  "TestGroupSimple/848": NEW_PROTOCOL,
  "TestGroupETL/range/848": NEW_PROTOCOL,
  "TestGroupETL/sticky/848": NEW_PROTOCOL,
  "TestGroupETL/sticky/848/static": NEW_PROTOCOL,
};

/** Runs the tests; `folder` holds their sources and `kgo.test`. */
export async function checkFranzGoTests(world: World, folder: string): Promise<void> {
  const names = (await brokerTestsIn(folder)).filter((name) => !(name in EXCLUDED));
  assert(names.length > 0, "no test uses a broker");
  const subtests = Object.keys(EXCLUDED).filter((name) => name.includes("/"));
  await using tests = world.start(
    "kgo",
    `env KGO_SEEDS="$KAFKA_BROKERS" KGO_TEST_TLS="ca:$KAFKA_CA_FILE" KGO_TEST_RF=3 \\
       KGO_TEST_RECORDS=${RECORDS} '${folder}/kgo.test' -test.v -test.parallel 2 \\
       -test.timeout ${TIMEOUT_SECONDS}s -test.run '^(${names.join("|")})$' \\
       -test.skip '${subtests.join("|")}'`,
  );
  const code = await tests.ended((TIMEOUT_SECONDS + 10) * 1000);
  const output = tests.lines.join("\n");
  const having = (result: string) =>
    [...output.matchAll(new RegExp(`--- ${result}: (\\S+)`, "g"))].map(([, name]) => name!);
  if (code !== 0) {
    print(output.replace(/^=== (?:RUN|PAUSE).*\n|^.*deleting (topic|group).*\n/gm, ""));
  }
  assertEquals(having("FAIL"), []);
  assertEquals(having("SKIP").filter((name) => !(name in EXCLUDED)), []);
  assertEquals(names.filter((name) => !having("PASS").includes(name)), []);
  assertEquals(code, 0);
  print(`${names.length} tests passed; ${Object.keys(EXCLUDED).length} exclusions`);
}

async function brokerTestsIn(folder: string): Promise<string[]> {
  const names: string[] = [];
  for await (const file of Deno.readDir(folder)) {
    if (!file.name.endsWith("_test.go")) continue;
    const source = await Deno.readTextFile(`${folder}/${file.name}`);
    for (const [body, name] of source.matchAll(/^func (Test\w+)\([^]*?^}/gm)) {
      if (USES_BROKER.test(body)) names.push(name!);
    }
  }
  return names;
}
