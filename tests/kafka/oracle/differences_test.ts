// The guide lists the same differences from Kafka that the comparison tolerates.

import { assertEquals } from "@std/assert";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { DIFFERENCES } from "./differences.ts";

Deno.test("the guide's differences from Kafka are those of the comparison", async () => {
  const guide = await Deno.readTextFile(new URL("docs/kafka.md", REPOSITORY_ROOT));
  const section = guide.split("\n## ").find((each) => each.startsWith("Differences from Kafka"))!;
  const items = section.split("\n- ").slice(1).map((item) => item.trim().replace(/\s+/g, " "));
  assertEquals(items, DIFFERENCES.map(({ text }) => text));
});
