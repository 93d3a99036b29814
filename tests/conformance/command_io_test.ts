// The `felix` command against a real broker, found through the development file in its directory.
// Cases that involve processes, pipes or the shell run as `deno task felix`.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import {
  done,
  fails,
  felixIn,
  felixTaskIn,
  MANIFEST,
  shellEnvironment,
} from "../support/felix_command.ts";
import type { Felix } from "../support/felix_command.ts";
import { freePortRange } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { connectTo } from "../support/dev_client.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

/** An address with a reserved port on which nothing listens. */
const NOWHERE = `127.0.0.1:${await freePortRange(1)}`;

async function streams(felix: Felix, task: Felix): Promise<void> {
  assertEquals(await done(felix, "pub events hello"), "0\n");
  assertEquals(await done(task, "pub events", "one\ntwo\n"), "1\n2\n");
  assertEquals(await done(felix, "pub events x --count 2 --idempotent"), "3\n4\n");
  assertEquals(await done(felix, "pub events --whole --ack none", "a\nb"), "");
  assertEquals(
    await done(felix, "sub events --from earliest --count 6"),
    "hello\none\ntwo\nx\nx\na\nb\n",
  );
  assertEquals(await done(felix, "sub events --from 1 --count 1 --format offsets"), "0:1\tone\n");
  assertEquals(
    await done(felix, "sub events --from 2 --count 1 --json"),
    '{"shard":0,"offset":2,"payload":"two"}\n',
  );
  assertEquals(await done(felix, "stream read events --from 1 --count 2"), "one\ntwo\n");
  const all = await done(felix, "stream read events --since 2020-01-01 --offsets");
  assertEquals(all.split("\n").slice(0, 2), ["0:0\thello", "0:1\tone"]);
  assertEquals(await done(felix, "stream read events --since 2999-01-01"), "");
  await fails(felix, 2, "stream read events --since yesterday");
  await fails(felix, 2, "stream read wide --from 3");
  await fails(task, 5, "pub nowhere hello");
  assertMatch(await done(task, "--version"), /^felix \d+\.\d+\.\d+\n$/);
  await fails(felix, 2, "sub wide --from 3");
  await fails(felix, 2, "sub wide --shard 8");
  await done(felix, "stream commit wide paid --put a=1");
  await fails(felix, 2, "stream state wide a");
  assertEquals(await done(felix, "stream state wide a --shard 0"), "1\n");
  for (const line of ["group create wide views --from 1", "group seek wide views 1 --yes"]) {
    await fails(felix, 2, line);
    await done(felix, `${line} --shard 0`);
  }
}

async function groups(felix: Felix): Promise<void> {
  await fails(felix, 5, "group describe events billing");
  assertMatch(await done(felix, "group create events billing"), / 0 +0 +yes\n/);
  assertEquals(
    await done(felix, "group poll events billing --max 2 --for-ms 600000"),
    "0:0:1\thello\n0:1:1\tone\n",
  );
  const [head, row] = (await done(felix, "group ls events")).split("\n");
  assertEquals(
    head!.split(/ +/).join(" "),
    "GROUP SHARD COMMITTED TAIL LAG IN_FLIGHT OWED DEAD_LETTERS OLDEST_CLAIM ATTEMPTS",
  );
  assertMatch(row!, /^billing +0 +0 +6 +6 +2 +0 +0 +\d.* +1$/);
  await done(felix, "group ack events billing 0:0");
  assertStringIncludes(await fails(felix, 4, "group nack events billing 0:1:9"), "delivery 9");
  await done(felix, "group nack events billing 0:1:1");
  assertEquals(await done(felix, "group poll events billing"), "0:1:2\tone\n");
  const extended = await done(felix, "group extend events billing 0:1:2 --for-ms 9000 --json");
  assertEquals(JSON.parse(extended).for_ms, 9000);
  await done(felix, "group dead-letters add events billing 0:1 --reason odd");
  assertEquals(await done(felix, "group dead-letters show events billing"), "0:1:2 (odd)\tone\n");
  assertEquals(await done(felix, "group dead-letters ls events billing"), "0:1\n");
  await done(felix, "group dead-letters redrive events billing 0:1");
  await fails(felix, 4, "group dead-letters discard events billing 0:1 --yes");
  const state = JSON.parse(await done(felix, "group describe events billing --json"));
  const { committed, tail, lag, dead_letters } = state.shards[0];
  assertEquals([committed, tail, lag, dead_letters], [2, 6, 4, 0]);
  assertStringIncludes(await fails(felix, 2, "group seek events billing earliest"), "--yes");
  await done(felix, "group seek events billing latest");
  await done(felix, "group seek events billing 1 --yes");
  assertStringIncludes(await fails(felix, 2, "group rm events billing"), "--yes");
  await done(felix, "group rm events billing --yes");
  await fails(felix, 5, "group rm events billing --yes");
  await fails(felix, 5, "group ls nowhere");
  await groupSettings(felix);
}

async function groupSettings(felix: Felix): Promise<void> {
  await fails(felix, 5, "group update events views --ordered");
  await done(felix, "group create events views --ordered");
  assertEquals(await done(felix, "group poll events views --max 9"), "0:0:1\thello\n");
  await done(felix, "group nack events views 0:0:1 --delay-ms 600000");
  const shown = await done(felix, "group show events views");
  assertMatch(shown, /is ordered, and receives all records\n[^]*\n0:0 +1 +-\n/);
  assertMatch(shown, / create events views 0:0 --tenant t1 --namespace default\n$/);
  await done(felix, "group dead-letters create events views 0:0");
  assertEquals(await done(felix, "group poll events views --max 9"), "0:1:1\tone\n");
  await fails(felix, 2, "group update events views");
  for (const [flag, order] of [["--ordered-shard", "ordered by shard"], ["--ordered", "ordered"]]) {
    assertEquals(
      await done(felix, `group update events views ${flag}`),
      `views is ${order}, and receives all records\n`,
    );
  }
  assertEquals(
    await done(felix, "group update events views --unordered --subject b --subject a.*"),
    "views is not ordered, and receives a.* b\n",
  );
  assertEquals(
    JSON.parse(await done(felix, "group update events views --all-records --json")),
    { group: "views", ordered: false, subjects: null },
  );
  await done(felix, "group rm events views --yes");
}

/** Checks that `felix` counts a worker that is waiting in a poll as active. */
async function waitingWorker(felix: Felix, broker: DevBroker): Promise<void> {
  await using client = await connectTo(broker);
  const group = client.group("events", "idle");
  await group.seek("latest");
  const waiting = group.poll({ waitMs: 60_000 }).catch(() => []);
  await poll(async () => {
    const [shard] = await client.stream("events").groups();
    return shard!.waiting === 1;
  });
  assertStringIncludes(await fails(felix, 2, "group rm events idle"), "polls wait for records");
  await done(felix, "group rm events idle --yes");
  // The poll that was waiting when its group was deleted continues from offset 0. (A worker would
  // exit instead.)
  assertEquals((await waiting)[0]?.offset, 0n);
}

async function caches(felix: Felix): Promise<void> {
  await done(felix, "cache put sessions alice online --ttl-ms 600000");
  await done(felix, "cache put sessions bob", "a\nb");
  assertEquals(await done(felix, "cache get sessions bob"), "a\nb");
  assertEquals(
    await done(felix, "cache watch sessions --prefix al --retained --count 1"),
    "alice\tonline\n",
  );
  assertMatch(await done(felix, "cache ttl sessions alice"), /^\d{6}\n$/);
  await done(felix, "cache touch sessions alice --ttl-ms 0");
  assertEquals(await done(felix, "cache ttl sessions alice"), "no expiry\n");
  await fails(felix, 5, "cache touch sessions nobody --ttl-ms 5");
  await fails(felix, 2, "cache clear sessions --prefix b");
  await fails(felix, 2, "cache clear sessions --prefix= --yes");
  assertEquals(await done(felix, "cache clear sessions --prefix b --yes"), "deleted 1\n");
  await done(felix, "cache del sessions alice");
  const message = JSON.parse(await fails(felix, 5, "cache get sessions alice --json"));
  assertEquals(message, { error: "no alice in sessions", exit: 5 });
  assertEquals(await done(felix, "counter add sessions logins 7"), "7\n");
  assertEquals(await done(felix, "counter add sessions logins -2"), "5\n");
  assertEquals(
    await done(felix, "counter get sessions logins --json"),
    '{"key":"logins","value":5}\n',
  );
  await fails(felix, 5, "counter get sessions nobody");
  assertEquals(await done(felix, "counter del sessions logins"), "deleted logins\n");
  await fails(felix, 5, "counter del sessions logins");
  assertEquals(await done(felix, "counter add sessions logins --ttl-ms 1"), "1\n");
  await fails(felix, 5, "counter get sessions logins");
}

async function elsewhere(felix: Felix, task: Felix, broker: DevBroker): Promise<void> {
  // Start this call early: with an unreachable broker it takes the command's full timeout.
  const unreachable = fails(felix, 3, `group ls events --brokers ${NOWHERE}`);
  assertStringIncludes(await done(felix, "topology events"), broker.broker);
  assertEquals(JSON.parse(await done(felix, "topology wide --cache --json")).shards.length, 8);
  await fails(felix, 5, "topology nowhere");
  assertStringIncludes(await done(task, "--help"), "felix group list events");
  assertStringIncludes(await done(task, "raft help"), "felix raft");
  const log = await done(task, `log verify ${broker.state}/data`);
  assertStringIncludes(log, "events");
  assertStringIncludes(await fails(felix, 2, "grop ls"), "did you mean group?");
  await fails(felix, 2, "group ls events --token-file missing");
  const token = await broker.mintToken(["stream.subscribe:stream:t1/default/events"]);
  await fails(felix, 4, `pub events hello --token ${token}`);
  await unreachable;
}

async function contexts(directory: string, broker: DevBroker): Promise<void> {
  const own = { FELIX_CLI_CONFIG: `${directory}/contexts/config.toml` };
  const felix = felixIn(directory, own);
  const files = `--token-file ${broker.state}/token --ca-file ${broker.caFile}`;
  await done(
    felixTaskIn(directory, own),
    `context add here --brokers ${broker.broker} --tenant t1 ${files}`,
  );
  assertEquals((await Deno.stat(`${directory}/contexts/config.toml`)).mode! & 0o777, 0o600);
  await done(felix, `context add nowhere --brokers ${NOWHERE}`);
  assertStringIncludes(await done(felix, "group ls events"), "GROUP");
  assertMatch(await done(felix, "context ls"), /here +yes .*\nnowhere +no /);
  await fails(felix, 2, "group ls events --context nowhere");
  await done(felix, "context use nowhere");
  await done(felix, "context rm nowhere --yes");
  await fails(felix, 5, "context use nowhere");
}

/** The bash completions for `felix group dead-letters r`. */
async function completed(felix: Felix): Promise<string> {
  const words = "COMP_WORDS=(felix group dead-letters r); COMP_CWORD=3; _felix";
  const script = `${await done(felix, "completions bash")}${words}; echo "\${COMPREPLY[@]}"`;
  const { stdout } = await new Deno.Command("bash", { args: ["-c", script] }).output();
  return new TextDecoder().decode(stdout);
}

/** Closes the pipe that `sub` writes to; returns its output and exit code. */
async function cutShort(directory: string): Promise<string> {
  const line = `deno task --quiet --config '${MANIFEST}' felix sub events --from earliest`;
  const script = `set -o pipefail; ${line.replace("deno", `'${Deno.execPath()}'`)} | head -1`;
  const feeding = new AbortController();
  const felix = felixIn(directory);
  const shell = new Deno.Command("bash", {
    args: ["-c", script],
    cwd: directory,
    clearEnv: true,
    env: shellEnvironment(),
  }).output();
  // Keep publishing: `felix sub` notices the closed pipe only when it prints the next record.
  const over = shell.finally(() => feeding.abort());
  await poll(async () => {
    if (!feeding.signal.aborted) await done(felix, "pub events more");
    return feeding.signal.aborted;
  }, { what: "the end of a command that nobody reads" });
  const { code, stdout, stderr } = await over;
  return `${code} ${new TextDecoder().decode(stdout)}${new TextDecoder().decode(stderr)}`;
}

Deno.test("felix: every subcommand works against a broker", async (test) => {
  await using broker = await DevBroker.start({ durable: true });
  await using folder = await temporaryFolder();
  await Deno.symlink(broker.state, `${folder.path}/.felix`);
  const felix = felixIn(folder.path);
  const task = felixTaskIn(folder.path);
  await test.step("pub and sub publish and read records", () => streams(felix, task));
  await test.step("the consumer group commands work", () => groups(felix));
  await test.step("a polling worker counts as active", () => waitingWorker(felix, broker));
  await test.step("the cache and counter commands work", () => caches(felix));
  await test.step("the topology, help, log and raft commands all run", () =>
    elsewhere(felix, task, broker));
  await test.step("sub exits cleanly when its output pipe closes", async () => {
    assertEquals(await cutShort(folder.path), "0 hello\n");
  });
  await test.step("contexts can be managed, and bash completes commands", async () => {
    await using away = await temporaryFolder();
    await contexts(away.path, broker);
    assertEquals(await completed(felix), "redrive\n");
  });
  await test.step("environment variables select the broker", async () => {
    const felix = felixTaskIn(broker.state, {
      FELIX_BROKERS: broker.broker,
      FELIX_AUTH_TENANT: broker.tenant,
      FELIX_AUTH_TOKEN_FILE: "token",
      FELIX_CA_FILE: "ca.pem",
    });
    assertStringIncludes(await done(felix, "group ls events"), "GROUP");
  });
});
