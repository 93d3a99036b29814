// Every mention of the Felix or Deno version matches package.json.

import { assertEquals } from "@std/assert";
import { REPOSITORY_ROOT } from "../support/repository.ts";

Deno.test("the images, chart and changelog name the version in package.json", async () => {
  const read = (path: string) => Deno.readTextFile(new URL(path, REPOSITORY_ROOT));
  const { version, peerDependencies: { deno } } = JSON.parse(await read("package.json"));
  const found = async (path: string, pattern: RegExp) =>
    [...(await read(path)).matchAll(pattern)].map(([, name]) => name);
  assertEquals(await found("deploy/Dockerfile", /denoland\/deno:bin-(\S+)/g), [deno]);
  assertEquals(await found("deploy/chart/Chart.yaml", /ersion: (\d+\.\d+\.\d+)$/gm), [
    version,
    version,
  ]);
  assertEquals(
    await found("deploy/chart/values.yaml", /image: \S+:(.+)$/gm),
    Array(3).fill(version),
  );
  assertEquals((await found("CHANGELOG.md", /^## (.+)$/gm))[0], version);
});
