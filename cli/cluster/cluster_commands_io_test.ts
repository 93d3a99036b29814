// The files and errors of `felix cluster init`, and the problems that `status` reports.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { done, fails, felixIn } from "../../tests/support/felix_command.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import type { ShardCopies } from "@felix/client/admin";
import { verdictOf } from "./status_verdict.ts";

Deno.test("init gives no machine an administrator secret, and overwrites nothing", async () => {
  await using folder = await temporaryFolder();
  const felix = felixIn(folder.path);
  const printed = await done(felix, "cluster init --hosts 127.0.0.1,localhost --out prod");
  const read = (path: string) => Deno.readTextFileSync(`${folder.path}/prod/${path}`);
  const secrets = [read("admin/ca_key.pem"), JSON.parse(read("admin/credentials.json")).secret];
  const files = [...Deno.readDirSync(`${folder.path}/prod/node-2`)];
  const given = printed + files.map(({ name }) => read(`node-2/${name}`)).join("");
  assertEquals(secrets.filter((secret) => given.includes(secret)), []);
  for (const name of ["admin", "node-2"]) assertEquals(read(`${name}/.gitignore`), "*\n");
  for (
    const [line, advice] of [
      ["init --hosts 127.0.0.9 --out prod", "holds a cluster already"],
      ["init --out new", "--hosts"],
      ["init --hosts 127.0.0.1", "--out"],
      ["init --hosts 127.0.0.1:5000 --out new", "without ports"],
      ["init --hosts 0.0.0.0 --out new", "others can reach"],
      ["init --hosts 127.0.0.1,127.0.0.1 --out new", "twice"],
      ["init --hosts 127.0.0.1 --out new --base-port 65535", "--base-port"],
      ["init --hosts 127.0.0.1 --out new --base-port 6666", "refuse to connect to port 6668"],
      ["init --hosts 127.0.0.1 --out new --tenant a/b", "--tenant"],
      ["init --hosts 127.0.0.1,127.0.0.2 --out new --zones a", "one name for each"],
      ["init --hosts 127.0.0.1 --out new --workers 17", "1 to 16"],
      ["init --hosts 127.0.0.1 --out new --kafka-port 5000", "--kafka-port"],
      [
        "init --hosts 127.0.0.1 --out new --workers 2 --kafka-port 5010",
        "worker 2 needs port 5010",
      ],
      ["init --hosts 127.0.0.1 --out new --workers 5 --kafka --base-port 7000", "port 7010"],
      ["init --hosts 127.0.0.1 --out new --workers 4 --base-port 65520", "port 65540"],
      ["remove", "name one machine"],
      ["remove node-1 --hosts 127.0.0.1", "name one machine"],
      ["recover prod/admin", "felix server runs on"],
      ["add --hosts 127.0.0.3", "--context"],
      ["status --context prod/node-1", "admin/"],
    ] as const
  ) assertStringIncludes(await fails(felix, 2, `cluster ${line}`), advice);
});

Deno.test("init picks TCP between brokers, and `auto` workers except on loopback", async () => {
  await using folder = await temporaryFolder();
  const written = async (out: string, flags: string) => {
    const printed = await done(felixIn(folder.path), `cluster init --out ${out} ${flags}`);
    const file = JSON.parse(Deno.readTextFileSync(`${folder.path}/${out}/node-1/cluster.json`));
    assertEquals(file.fsyncMode, "shared");
    return [file.peerTransport, file.machines[0].workers, /Open (.*) to/.exec(printed)?.[1]];
  };
  assertEquals(await written("a", "--hosts a.example"), ["tcp", "auto", "5000, 5010, 5020, 5030"]);
  assertEquals(await written("b", "--hosts 127.0.0.2"), ["tcp", 1, undefined]);
  assertEquals(await written("c", "--hosts 127.0.0.2 --workers 2"), ["tcp", 2, "5000, 5010"]);
});

Deno.test("init quotes an odd path in the commands that it prints", async () => {
  await using folder = await temporaryFolder();
  const printed = await done(felixIn(folder.path), "cluster init --out it's#1 --hosts a.example");
  const paths = [...printed.matchAll(/^ {2}felix (?:server|--context) (\S+)/gm)].map(([, path]) =>
    path
  );
  assertEquals(paths, ["'it'\\''s#1/node-1'", "'it'\\''s#1/admin'"]);
});

Deno.test("init writes a Kafka port only on request", async () => {
  await using folder = await temporaryFolder();
  const rows = [["", undefined], ["--kafka", 9092], ["--kafka --base-port 7000", 7006], [
    "--kafka-port 99",
    99,
  ]];
  for (const [at, [flags, port]] of rows.entries()) {
    await done(felixIn(folder.path), `cluster init --hosts 127.0.0.1 --out c${at} ${flags}`.trim());
    const file = JSON.parse(Deno.readTextFileSync(`${folder.path}/c${at}/node-1/cluster.json`));
    assertEquals(file.ports.kafka, port);
  }
});

Deno.test("status reports missing replicas only if there are enough machines to hold them", () => {
  const problems = (members: readonly string[], shard: Partial<ShardCopies> = {}) => {
    const broker = { id: "node", state: "live" };
    const machines = members.map((member) => ({ host: "host", member, broker, reason: "why" }));
    const shards = [{ leader: "node", desiredReplicas: 3, currentReplicas: 1, ...shard }];
    return verdictOf({ machines, shards: shards as ShardCopies[], findings: null }, "felix")
      .problems.map(({ problem }) => problem.replace(/[,:].*/, ""));
  };
  assertEquals(problems(["leader"]), []);
  assertEquals(problems(["leader", "follower"]), ["shards with too few replicas"]);
  assertEquals(problems(["not ready"], { unavailable: true }), [
    "the control plane has no leader",
    "host is not ready",
    "shards without a leader",
  ]);
});
