// A command without `--keep` deletes nothing that an earlier `--keep` retains (spec/backup.md §2).

import { assertEquals, assertRejects } from "@std/assert";
import { Random } from "../../tests/simulation/random.ts";
import { SCOPE } from "./testing/model_cluster.ts";
import { Scene } from "./testing/scene.ts";

const KEEP_FILE = "DIR/keep.json";

async function sceneAfter(runs: number, line: string): Promise<Scene> {
  const scene = new Scene(new Random(1));
  const { logs } = scene.cluster.create({ ...SCOPE, stream: "orders", shards: 1 });
  scene.cluster.append(logs[0]!);
  for (let run = 0; run < runs; run++) await scene.run(line);
  return scene;
}

function numbersIn(scene: Scene): number[] {
  return scene.manifests().map(({ number }) => number);
}

Deno.test("create and prune use the directory's last --keep, which is 7 at first", async () => {
  assertEquals(numbersIn(await sceneAfter(9, "create DIR")), [3, 4, 5, 6, 7, 8, 9]);
  const scene = await sceneAfter(9, "create DIR --keep 10");
  for (const line of ["prune DIR", "create DIR", "create DIR"]) await scene.run(line);
  assertEquals(numbersIn(scene), [2, 3, 4, 5, 6, 7, 8, 9, 10, 11]);
  await scene.run("prune DIR --keep 2");
  await scene.run("create DIR");
  assertEquals(numbersIn(scene), [11, 12]);
});

Deno.test("a follower's --keep applies beside it, and after it has stopped", async () => {
  const scene = await sceneAfter(1, "create DIR");
  const follower = scene.start("create DIR --follow --keep 48 --interval-ms 3600000");
  await scene.rounds(10);
  await scene.run("prune DIR");
  await follower.stop();
  await scene.run("create DIR");
  assertEquals(numbersIn(scene)[0], 1);
});

Deno.test("a create that is refused can raise the stored number, but not lower it", async () => {
  const scene = await sceneAfter(3, "create DIR --keep 3");
  for (const keep of [4, 1]) {
    const refused = () => scene.run(`create DIR --keep ${keep}`, scene.newCluster());
    await assertRejects(refused, Error, "another cluster");
  }
  await scene.run("create DIR");
  assertEquals(numbersIn(scene), [1, 2, 3, 4]);
});

Deno.test("without a stored number, commands delete nothing and ask beyond 7 backups", async () => {
  const scene = await sceneAfter(6, "create DIR --keep 30");
  scene.volume.files.delete(KEEP_FILE);
  await scene.run("create DIR");
  for (const line of ["create DIR", "prune DIR", "create DIR"]) {
    await assertRejects(() => scene.run(line), Error, "felix backup prune DIR --keep N");
  }
  assertEquals(numbersIn(scene), [1, 2, 3, 4, 5, 6, 7, 8, 9]);
  await scene.run("prune DIR --keep 30");
  await scene.run("create DIR");
  assertEquals(numbersIn(scene).length, 10);
});

Deno.test("a directory that was pruned to the default continues without a question", async () => {
  const scene = await sceneAfter(8, "create DIR");
  scene.volume.files.delete(KEEP_FILE);
  await scene.run("create DIR");
  assertEquals(numbersIn(scene), [3, 4, 5, 6, 7, 8, 9]);
});

Deno.test("a stored number that is damaged or of a newer format deletes nothing", async () => {
  const scene = await sceneAfter(9, "create DIR --keep 8");
  const file = scene.volume.files.get(KEEP_FILE)!;
  const text = new TextDecoder().decode(file.bytes);
  file.bytes = new TextEncoder().encode(text.replace('"keep":8', '"keep":1'));
  await assertRejects(() => scene.run("prune DIR"), Error, "--keep N");
  file.bytes = new TextEncoder().encode(text.replace('"format":1', '"format":2'));
  await assertRejects(() => scene.run("prune DIR --keep 1"), Error, "newer release");
  assertEquals(numbersIn(scene).length, 8);
});

Deno.test("a full disk does not leave a lower number in force", async () => {
  const scene = await sceneAfter(3, "create DIR --keep 3");
  scene.volume.capacityBytes = 0;
  await scene.run("prune DIR --keep 30");
  scene.volume.capacityBytes = Infinity;
  await scene.run("create DIR");
  assertEquals(numbersIn(scene), [1, 2, 3, 4]);
});
