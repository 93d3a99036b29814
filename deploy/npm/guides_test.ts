// Links in the documentation of a package lead to files of that package.

import { assertEquals } from "@std/assert";
import { relink, unpadTables } from "./guides.ts";

const SHIPPED = new Map([["client/README.md", "README.md"], ["docs/a.md", "docs/a.md"]]);

Deno.test("links to shipped pages are rewritten, and other links become plain text", () => {
  assertEquals(relink("[a](../docs/a.md#top)", "client/README.md", SHIPPED), "[a](docs/a.md#top)");
  assertEquals(
    relink("[client](../client/README.md), [the\nspec](../spec/wire.md)", "docs/a.md", SHIPPED),
    "[client](../README.md), the\nspec",
  );
  assertEquals(relink("![a picture](a.png)\n\nText", "docs/a.md", SHIPPED), "Text");
  const unchanged = "[a](a.md) [here](#top) [Deno](https://deno.com)";
  assertEquals(relink(unchanged, "docs/a.md", SHIPPED), unchanged);
});

Deno.test("padding is removed from tables and from no other lines", () => {
  assertEquals(
    unpadTables("| a     | b     |\n| ----- | ----: |\nls   | wc\n"),
    "| a | b |\n| --- | ---: |\nls   | wc\n",
  );
});
