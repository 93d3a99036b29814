// A member's settings: defaults, refusals that name the variable, and the table in raft/README.md.

import { assert, assertEquals, assertMatch, assertStringIncludes, assertThrows } from "@std/assert";
import { RaftError } from "../raft_error.ts";
import { readFlags, readMemberSettings } from "./member_config.ts";

const REQUIRED = {
  FELIX_RAFT_NODE_ID: "2",
  FELIX_RAFT_DATA_DIR: "/var/lib/felix/raft",
  FELIX_RAFT_PEERS: "2=two:8444,1=one:8444",
  FELIX_RAFT_CLUSTER_ID: "blue",
  FELIX_RAFT_PEER_TOKEN: "t".repeat(32),
};
const GIVEN = { ...REQUIRED, FELIX_RAFT_PLAINTEXT: "true" };

const settings = (changes: Record<string, string | undefined> = {}) =>
  readMemberSettings(
    (name) => ({ ...GIVEN, ...changes } as Record<string, string | undefined>)[name],
    (path) => `what ${path} holds, and that is more than 32 characters\n`,
  );

Deno.test("raft settings: optional variables get their default values", () => {
  const { members, hostname, port, timing, snapshots, initialState, tls, ...rest } = settings();
  assertEquals(members, [{ id: 1, address: "one:8444" }, { id: 2, address: "two:8444" }]);
  assertEquals([hostname, port, initialState, tls], ["0.0.0.0", 8444, "existing", null]);
  assertEquals(timing, { heartbeatMs: 150, electionMinMs: 600, electionMaxMs: 1200 });
  assertEquals(snapshots, { everyEntries: 500, everyBytes: 67_108_864, keptEntries: 1000 });
  assertEquals([rest.writeTimeoutMs, rest.readyMaxLag, rest.memberId], [10_000, 1000, 2]);
});

Deno.test("raft settings: token and certificates come from files", () => {
  const file = settings({ FELIX_RAFT_PEER_TOKEN: undefined, FELIX_RAFT_PEER_TOKEN_FILE: "/token" });
  assertEquals(file.token, "what /token holds, and that is more than 32 characters");
  const given = settings({ FELIX_RAFT_PEER_TOKEN: `${"t".repeat(32)}\n` });
  assertEquals(given.token, "t".repeat(32), "as a shell or a secret store hands it over");
  const { tls } = settings({
    FELIX_RAFT_TLS_CERT: "/cert",
    FELIX_RAFT_TLS_KEY: "/key",
    FELIX_RAFT_TLS_CA: "/ca",
  });
  assertStringIncludes(tls!.ca, "/ca");
  for (const yes of ["true", "1", "Yes"]) {
    const none = settings({ FELIX_RAFT_PEER_TOKEN: undefined, FELIX_RAFT_INSECURE_PEERS: yes });
    assertEquals(none.token, null);
  }
});

Deno.test("raft settings: an error names the invalid variable", () => {
  const wrong: [string, string | undefined][] = [
    ...Object.keys(GIVEN).map((name): [string, undefined] => [name, undefined]),
    ["FELIX_RAFT_NODE_ID", "3"],
    ["FELIX_RAFT_PEERS", "1=one:8444,1=two:8444"],
    ["FELIX_RAFT_PEERS", "1=one"],
    ["FELIX_RAFT_PEER_TOKEN", "short"],
    ["FELIX_RAFT_INSECURE_PEERS", "on"],
    ["FELIX_RAFT_BIND_ADDR", "nowhere"],
    ["FELIX_RAFT_INITIAL_CLUSTER_STATE", "old"],
    ["FELIX_RAFT_HEARTBEAT_MS", "soon"],
    ["FELIX_RAFT_ELECTION_TIMEOUT_MIN_MS", "100"],
    ["FELIX_RAFT_ELECTION_TIMEOUT_MAX_MS", "600"],
    ["FELIX_RAFT_SNAPSHOT_LOGS_SINCE_LAST", "0"],
    ["FELIX_RAFT_TLS_CERT", "/cert"],
  ];
  for (const [name, value] of wrong) {
    const error = assertThrows(() => settings({ [name]: value }), RaftError);
    assertEquals(error.code, "invalid_config");
    const named = name === "FELIX_RAFT_TLS_CERT" ? "FELIX_RAFT_TLS_KEY" : name;
    assertStringIncludes(error.message, named);
  }
});

Deno.test("raft settings: flags override variables; unknown flags fail", () => {
  const read = readFlags(["--node-id", "1", "--peers=1=a:1,2=b:2"], () => "from the environment");
  assertEquals(read("FELIX_RAFT_NODE_ID"), "1");
  assertEquals(read("FELIX_RAFT_PEERS"), "1=a:1,2=b:2");
  assertEquals(read("FELIX_RAFT_DATA_DIR"), "from the environment");
  for (const args of [["--port", "1"], ["--node-id"], ["1"]]) {
    assertEquals(assertThrows(() => readFlags(args, () => ""), RaftError).code, "invalid_config");
  }
});

Deno.test("raft settings: the README lists every variable", () => {
  const readme = Deno.readTextFileSync(new URL("../README.md", import.meta.url));
  const asked = new Set<string>();
  readMemberSettings((name) => {
    asked.add(name);
    return (GIVEN as Record<string, string>)[name];
  }, () => "");
  assert(asked.size > 15);
  for (const name of asked) assertStringIncludes(readme, `\`${name}\``);
});

Deno.test("raft settings: a member listens on its listed port, and on the default one", () => {
  const bound = (FELIX_RAFT_PEERS: string, FELIX_RAFT_BIND_ADDR?: string) => {
    const { hostname, port, fallback } = settings({ FELIX_RAFT_PEERS, FELIX_RAFT_BIND_ADDR });
    return [`${hostname}:${port}`, ...fallback ? [`${fallback.hostname}:${fallback.port}`] : []];
  };
  assertEquals(bound("1=one:7001,2=two:7002"), ["0.0.0.0:7002", "0.0.0.0:8444"]);
  assertEquals(bound("1=one:7001,2=[2001:db8::2]:7002"), [":::7002", "0.0.0.0:8444"]);
  assertEquals(bound("1=localhost:7001,2=localhost:7002"), ["127.0.0.1:7002", "127.0.0.1:8444"]);
  assertEquals(bound("1=127.0.0.1:8444,2=127.0.0.2:8444"), ["127.0.0.2:8444"]);
  assertEquals(bound("2=127.0.0.1:8444"), ["0.0.0.0:8444"]);
  assertEquals(bound("1=one:7001,2=two:7002", "127.0.0.1:9"), ["127.0.0.1:9"]);
});

Deno.test("raft settings: one error names everything that is missing", () => {
  const { message } = assertThrows(() => readMemberSettings(() => undefined, () => ""), RaftError);
  for (const name of [...Object.keys(REQUIRED), "--cluster-id", "--initial-cluster-state new"]) {
    assertStringIncludes(message, name);
  }
});

Deno.test("raft settings: plain HTTP stays on loopback unless a setting asks for it", () => {
  const tls = { FELIX_RAFT_TLS_CERT: "/c", FELIX_RAFT_TLS_KEY: "/k", FELIX_RAFT_TLS_CA: "/a" };
  const local = "1=localhost:7001,2=[::1]:7002";
  const exposed = [
    {},
    { FELIX_RAFT_BIND_ADDR: "127.0.0.1:8444" },
    { FELIX_RAFT_PEERS: "1=127.example:7001,2=127.0.0.1:7002" },
    ...["0.0.0.0:1", "[::]:1", ":1", "127.example:1"]
      .map((address) => ({ FELIX_RAFT_PEERS: local, FELIX_RAFT_BIND_ADDR: address })),
  ];
  for (const changes of exposed) {
    const unasked = { ...changes, FELIX_RAFT_PLAINTEXT: undefined };
    const { code, message } = assertThrows(() => settings(unasked), RaftError);
    assertEquals(code, "invalid_config");
    assertMatch(message, /FELIX_RAFT_TLS_CERT.*FELIX_RAFT_PLAINTEXT=true/);
    settings({ ...unasked, ...tls });
    settings(changes);
  }
  const hostOf = (FELIX_RAFT_PEERS: string, more = {}) =>
    settings({ FELIX_RAFT_PEERS, FELIX_RAFT_PLAINTEXT: undefined, ...more }).hostname;
  assertEquals(hostOf(local), "::1");
  assertEquals(hostOf(local, { FELIX_RAFT_BIND_ADDR: "localhost:1" }), "localhost");
  assertEquals(hostOf("2=127.0.0.1:8444"), "127.0.0.1");
  assertEquals(hostOf("2=127.0.0.1:8444", tls), "0.0.0.0");
});
