// Package dependencies: the check rejects each kind of forbidden import, and this repository has
// none.

import { assertEquals } from "@std/assert";
import { checkArchitecture, checkReference, entryPoints } from "./architecture.ts";
import { type RepositoryFile, repositoryFiles } from "./repository.ts";

const manifests: RepositoryFile[] = [
  { path: "wire/deno.json", text: '{"name":"@felix/wire","exports":"./mod.ts"}' },
  { path: "transport/deno.json", text: '{"name":"@felix/transport","exports":"./mod.ts"}' },
  { path: "storage/deno.json", text: '{"name":"@felix/storage","exports":"./mod.ts"}' },
  {
    path: "broker/deno.json",
    text: '{"name":"@felix/broker","exports":{".":"./mod.ts","./config":"./config/mod.ts"}}',
  },
  { path: "client/deno.json", text: '{"name":"@felix/client","exports":"./mod.ts"}' },
  { path: "cli/deno.json", text: '{"name":"@felix/cli","exports":"./mod.ts"}' },
  { path: "broker/gateway/deno.json", text: '{"name":"@felix/gateway","exports":"./mod.ts"}' },
];
const entries = entryPoints(manifests);

const allowed: [string, string][] = [
  ["wire/a.ts", "./b.ts"],
  ["wire/a_test.ts", "@std/assert"],
  ["wire/a_test.ts", "fast-check"],
  ["transport/testing/a.ts", "@std/assert"],
  ["wire/a_test.ts", "../tests/support/vectors.ts"],
  ["transport/a.ts", "@peculiar/x509"],
  ["transport/quiche/a.ts", "node:dgram"],
  ["transport/quiche/a.ts", "@matrixai/quic/native/index.js"],
  ["broker/server/a.ts", "@felix/wire"],
  ["broker/server/a.ts", "../core/mod.ts"],
  ["broker/config/a.ts", "yaml"],
  ["broker/core/a.ts", "@felix/storage"],
  ["broker/core/a.ts", "./b.ts"],
  ["broker/peers/a.ts", "@felix/transport"],
  ["broker/peers/a.ts", "../replication/mod.ts"],
  ["broker/peers/protocol/a.ts", "../../replication/mod.ts"],
  ["client/a.ts", "@felix/transport"],
  ["broker/process/a.ts", "@felix/gateway"],
  ["broker/gateway/a.ts", "@felix/client"],
  ["cli/a.ts", "@felix/broker"],
  ["cli/a_test.ts", "../client/testing/fixture.ts"],
  ["tests/conformance/a_test.ts", "@felix/broker"],
  ["tests/conformance/a_test.ts", "@felix/broker/config"],
  ["tests/support/a.ts", "../../broker/dev/state.ts"],
  ["tests/bench/a.ts", "ioredis"],
  ["tests/bench/a.ts", "../support/servers.ts"],
  ["examples/a.ts", "@felix/client"],
];

for (const [from, specifier] of allowed) {
  Deno.test(`${from} may import ${specifier}`, () => {
    assertEquals(checkReference(from, specifier, entries), null);
  });
}

const refused: [string, string, string][] = [
  ["wire/a.ts", "@felix/transport", "wire must not depend on transport"],
  ["wire/a.ts", "yaml", "wire must not use the package yaml"],
  ["wire/a.ts", "npm:yaml@2.9.1", "wire must not use the package npm:yaml@2.9.1"],
  ["wire/a.ts", "node:fs", "wire must not use the package node:fs"],
  ["transport/a.ts", "@felix/wire", "transport must not depend on wire"],
  [
    "transport/a.ts",
    "../wire/frame.ts",
    "deep import of wire/frame.ts; use the package's entry point",
  ],
  ["storage/a.ts", "yaml", "storage must not use the package yaml"],
  ["raft/a.ts", "@felix/wire", "raft must not depend on wire"],
  ["broker/server/a.ts", "@felix/client", "broker must not depend on client"],
  ["broker/server/a.ts", "ioredis", "broker must not use the package ioredis"],
  ["broker/core/a.ts", "@felix/wire", "broker/core must not depend on wire"],
  ["broker/core/a.ts", "@felix/transport", "broker/core must not depend on transport"],
  ["broker/core/a.ts", "@hono/hono", "broker/core must not use the package @hono/hono"],
  ["broker/core/a.ts", "../config/settings.ts", "broker/core imports broker/config/settings.ts"],
  [
    "broker/peers/a.ts",
    "../replication/messages.ts",
    "broker/peers imports broker/replication/messages.ts",
  ],
  ["broker/peers/a.ts", "../core/mod.ts", "broker/peers imports broker/core/mod.ts"],
  [
    "broker/replication/a.ts",
    "../peers/mod.ts",
    "broker/replication imports broker/peers/mod.ts",
  ],
  ["controlplane/a.ts", "@felix/broker", "controlplane must not depend on broker"],
  ["client/values/a.ts", "../jobs/b.ts", "client/values/ must not import client/jobs/"],
  ["client/jobs/steps/a.ts", "../../typed/b.ts", "client/jobs/ must not import client/typed/"],
  ["client/typed/a.ts", "../jobs/b.ts", "client/typed/ must not import client/jobs/"],
  ["client/a.ts", "@felix/cli", "client must not depend on cli"],
  ["cli/a.ts", "../client/a.ts", "deep import of client/a.ts; use the package's entry point"],
  ["broker/gateway/a.ts", "@felix/storage", "gateway must not depend on storage"],
  ["broker/kafka/protocol/a.ts", "@felix/wire", "kafka must not depend on wire"],
  [
    "broker/kafka/a.ts",
    "./protocol/errors.ts",
    "deep import of broker/kafka/protocol/errors.ts; use the package's entry point",
  ],
  ["client/a.ts", "jose", "client must not use the package jose"],
  ["client/a.ts", "@felix/broker", "client must not depend on broker"],
  [
    "client/a.ts",
    "../tests/support/servers.ts",
    "a package imports tests/support/servers.ts, which is outside all packages",
  ],
  [
    "tests/a.ts",
    "../broker/server/session.ts",
    "deep import of broker/server/session.ts; use the package's entry point",
  ],
  [
    "tests/a.ts",
    "../broker/dev/state.ts",
    "deep import of broker/dev/state.ts; use the package's entry point",
  ],
  ["tests/a.ts", "@felix/wire/frame.ts", "@felix/wire/frame.ts is not an entry point of wire"],
  [
    "examples/a.ts",
    "https://example.org/x.ts",
    "https://example.org/x.ts: declare dependencies in deno.json",
  ],
];

for (const [from, specifier, fault] of refused) {
  Deno.test(`${from} must not import ${specifier}`, () => {
    assertEquals(checkReference(from, specifier, entries), fault);
  });
}

Deno.test("all imports of a file are checked, also dynamic ones and workers", () => {
  const text = [
    "// A wire file.",
    'import { a } from "./a.ts";',
    'const b = await import("@felix/transport");',
    'new Worker(new URL("../broker/server/worker.ts", import.meta.url));',
  ].join("\n");
  assertEquals(checkArchitecture([...manifests, { path: "wire/x.ts", text }]), [
    "wire/x.ts:3: wire must not depend on transport",
    "wire/x.ts:4: deep import of broker/server/worker.ts; use the package's entry point",
  ]);
});

Deno.test("import cycles are reported, including type-only ones", () => {
  const file = (name: string, ...imports: string[]) => ({
    path: `wire/${name}.ts`,
    text: imports.map((other) => `import type { T } from "./${other}.ts";`).join("\n"),
  });
  const files = [file("a", "b"), file("b", "c"), file("c", "a", "d"), file("d", "e"), file("e")];
  assertEquals(checkArchitecture([...manifests, ...files]), [
    "import cycle: wire/a.ts, wire/b.ts, wire/c.ts",
  ]);
});

Deno.test("every import in this repository follows the package rules", async () => {
  assertEquals(checkArchitecture(await repositoryFiles()), []);
});
