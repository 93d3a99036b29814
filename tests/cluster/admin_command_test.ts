// `felix` cluster commands, run in a control plane's folder and from elsewhere.

import { assertEquals, assertMatch, assertNotEquals, assertStringIncludes } from "@std/assert";
import { done, fails, felixIn, felixTaskIn } from "../support/felix_command.ts";
import type { Felix } from "../support/felix_command.ts";
import { freePorts } from "../support/free_ports.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { LocalControlPlane } from "./local_control_plane.ts";

async function catalog(felix: Felix): Promise<void> {
  assertEquals(await done(felix, "tenant list"), "TENANT  NAME\nt1      t1\n");
  await done(felix, "tenant create acme --display-name Acme");
  assertEquals(
    await done(felix, "tenant show acme --json"),
    '{"display_name":"Acme","tenant":"acme"}\n',
  );
  assertStringIncludes(await fails(felix, 2, "tenant delete acme"), "--yes");
  assertEquals(await done(felix, "tenant delete acme --yes"), "deleted acme\n");
  await fails(felix, 5, "tenant show acme");
  await done(felix, "namespace create default");
  const created = await felix("stream create orders --shards 2 --durable no --max-age-seconds 60");
  assertEquals([created.code, created.err], [
    0,
    "warning: orders: retention applies only to durable streams\n",
  ]);
  assertStringIncludes(await fails(felix, 4, "stream update orders --durable yes"), "fixed");
  await done(felix, "stream delete orders --yes");
  await done(felix, "stream create orders --shards 2 --max-age-seconds 60");
  const changed = JSON.parse(await done(felix, "stream update orders --max-size-bytes 9 --json"));
  assertEquals([changed.retention.max_size_bytes, typeof changed.incarnation], [9, "number"]);
  assertEquals([changed.durable, changed.retention.max_age_seconds], [true, 60]);
  assertMatch(await done(felix, "stream list"), /\norders +stream +2 +3 +quorum +yes\n$/);
  await fails(felix, 4, "stream create orders --shards 3");
  assertStringIncludes(await fails(felix, 2, "stream update orders --delivery x"), "atLeastOnce");
  await done(felix, "cache create sessions --consistency leader");
  assertMatch(await done(felix, "cache show sessions"), /\nconsistency +leader\n/);
  assertEquals(
    await done(felix, "cache delete sessions --yes --json"),
    '{"cache":"sessions","done":"deleted"}\n',
  );
}

async function cluster(felix: Felix, plane: LocalControlPlane): Promise<void> {
  await plane.register("broker-1", 5001);
  assertMatch(await done(felix, "node list"), /\nbroker-1 +live +127.0.0.1:5001 +local +- /);
  assertEquals(await done(felix, "node drain broker-1"), "draining broker-1\n");
  assertMatch(await done(felix, "node show broker-1"), /\nnode.status.lifecycle +draining\n/);
  await done(felix, "node activate broker-1");
  await fails(felix, 5, "shard move nowhere/0 broker-1");
  await fails(felix, 2, "shard move orders broker-1");
  assertEquals(await done(felix, "placement pause"), "paused\n");
  assertMatch(await done(felix, "placement moves"), /^SHARD/);
  await done(felix, "issuer create https://id.example --audiences felix");
  assertMatch(await done(felix, "issuer list"), /\nhttps:\/\/id.example +felix +-\n/);
  const { kid } = JSON.parse(await done(felix, "key create --json"));
  await done(felix, `key activate ${kid}`);
  assertStringIncludes(await done(felix, "key list"), `${kid}  yes`);
  await done(felix, "rbac policy add role:app stream.publish stream:t1/default/*");
  await done(felix, "rbac grouping add ann role:app");
  assertStringIncludes(await done(felix, "rbac grouping list"), "ann");
  await fails(felix, 5, "rbac grouping delete bob role:app");
  await fails(felix, 4, "token refresh .felix/controlplane/operator.token");
  assertMatch(await done(felix, "feature finalize jump_hash --dry-run"), /\nlacking +broker-1\n/);
  const refusal = await fails(felix, 4, "feature finalize jump_hash --yes");
  assertStringIncludes(refusal, "jump_hash: not on broker-1");
}

async function tokens(felix: Felix, plane: LocalControlPlane): Promise<void> {
  await fails(felix, 4, "dev-token nobody");
  const shown = JSON.parse(await done(felix, "dev-token operator --json"));
  assertEquals([shown.expires_in, shown.refresh_token.length], [900, 129]);
  const save = "--audience felix-controlplane --save mine.token";
  // Use a real subprocess, to test how the command writes files.
  const task = felixTaskIn(plane.directory);
  assertEquals(
    await done(task, `dev-token operator ${save} --json`),
    '{"token_file":"mine.token","expires_in":900,"refresh_token_file":"mine.token.refresh"}\n',
  );
  const refreshToken = () => Deno.readTextFile(`${plane.directory}/mine.token.refresh`);
  const first = await refreshToken();
  await done(task, "tenant list --token-file mine.token");
  const where = `--controlplane ${plane.api} --tenant t1`;
  assertEquals((await Deno.stat(`${plane.directory}/mine.token`)).mode! & 0o777, 0o600);
  await done(felix, `token refresh mine.token.refresh --save mine.token ${where}`);
  await done(felix, `tenant list --token-file ${plane.directory}/mine.token`);
  assertNotEquals(await refreshToken(), first);
  await fails(felix, 2, `dev-token operator --bootstrap ${plane.api}`);
}

async function beginning(felix: Felix, { directory }: LocalControlPlane): Promise<void> {
  const principal = "4adac68da15e9aaea3b34e2a4cccbf77102b10b6ce41ab4ba3667f67384c1f67";
  assertEquals(await done(felix, "principal https://issuer.example alice"), `${principal}\n`);
  await fails(felix, 2, "principal alice https://issuer.example");
  const issuer = "--issuer https://issuer.example --audiences felix";
  assertEquals(await done(felix, `bootstrap bob --tenant shop ${issuer}`), "initialized shop\n");
  await done(felix, `bootstrap ann --tenant shop --operators ${issuer}`);
  await done(felix, "dev-token ann --tenant shop --audience felix-controlplane --save ann.token");
  const ann = `--token-file ${directory}/ann.token --tenant shop`;
  assertStringIncludes(await done(felix, `issuer list ${ann}`), "https://issuer.example");
  // Ann was bootstrapped with `--operators`, so she can grant the permissions that brokers need.
  await done(felix, `rbac policy add ${principal} node.manage node:broker-9 ${ann}`);
  await done(felix, `rbac policy add ${principal} node.view cluster:* ${ann}`);
  await fails(felix, 4, `bootstrap bob --tenant shop ${issuer}`);
}

async function elsewhere(plane: LocalControlPlane): Promise<void> {
  await using folder = await temporaryFolder();
  const felix = felixIn(folder.path);
  assertStringIncludes(await fails(felix, 2, "tenant list"), "deno task controlplane");
  const state = `${plane.directory}/.felix/controlplane`;
  await done(felix, `tenant list --controlplane-file ${state}/controlplane.json`);
  const token = `--token-file ${state}/operator.token`;
  const gone = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  await done(
    felix,
    `namespace create more --controlplane ${gone},${plane.api} ${token}`,
  );
  await fails(felix, 3, `namespace create other --controlplane ${gone} ${token}`);
  await fails(felix, 4, `tenant list --controlplane ${plane.api} --token none`);
}

Deno.test("felix: cluster commands work against a control plane", async (test) => {
  await using plane = await LocalControlPlane.start();
  const felix = felixIn(plane.directory);
  await test.step("tenant, namespace, stream and cache commands work", () => catalog(felix));
  await test.step("broker, shard, key and permission commands work", () => cluster(felix, plane));
  await test.step("the token commands work", () => tokens(felix, plane));
  await test.step("the tenant bootstrap commands work", () => beginning(felix, plane));
  await test.step("the CLI works outside the control plane's folder", () => elsewhere(plane));
});
