// Static checks on the text of the deployment files.

import { assertEquals, assertMatch } from "@std/assert";
import { parse } from "yaml";
import { REPOSITORY_ROOT } from "../support/repository.ts";

function read(path: string): string {
  return Deno.readTextFileSync(new URL(path, REPOSITORY_ROOT));
}

Deno.test("images and units size the heap by their memory limit", () => {
  for (
    const file of [
      "Dockerfile",
      ...["broker", "controlplane", "server", "mirror"].map((name) => `felix-${name}.service`),
    ]
  ) {
    assertMatch(read(`deploy/${file}`), /^(?:ENV |Environment=).* DENO_USE_CGROUPS=1$/m);
  }
});

Deno.test("only one Compose service builds the shared broker image", () => {
  const { services } = parse(read("deploy/compose.cluster.yaml"), { merge: true });
  const built = Object.values<{ image: string; build?: unknown }>(services)
    .filter(({ build }) => build !== undefined).map(({ image }) => image);
  assertEquals(built, ["felix-broker"]);
});

Deno.test("git and Docker ignore generated keys and state in every folder", () => {
  const git = read(".gitignore").split("\n").map((line) => line.replace(/\/$/, ""));
  const docker = read(".dockerignore").split("\n");
  for (const name of [".felix", "*.pem", "*.token", "*.token.refresh", "signing_key.json"]) {
    assertEquals([git.includes(name), docker.includes(`**/${name}`)], [true, true], name);
  }
  assertMatch(read("deploy/.gitignore"), /^prod\/$/m);
  assertMatch(read(".dockerignore"), /^deploy\/prod$/m);
});

Deno.test("npm's `prepare` script runs no external command that Windows lacks", () => {
  for (const file of ["main", "bundles", "client_build", "library"]) {
    const commands = [...read(`deploy/npm/${file}.ts`).matchAll(/\brun\("(\w+)"/g)];
    assertEquals(commands.map(([, name]) => name).filter((name) => name !== "tar"), [], file);
  }
});

Deno.test("Compose publishes the port on which the Kafka listener is advertised", () => {
  const { environment, ports } = parse(read("deploy/compose.kafka.yaml")).services.broker;
  const portOf = (name: string) => environment[name].split(":").at(-1);
  assertEquals(ports, [`${portOf("FELIX_KAFKA_ADVERTISE_ADDR")}:${portOf("FELIX_KAFKA_LISTEN")}`]);
});
