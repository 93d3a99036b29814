// Origins are stored in the form in which browsers send them.

import { assertEquals } from "@std/assert";
import { ORIGINS } from "./origins.ts";

Deno.test("origins are normalized: case, spaces, trailing slash, default port", () => {
  assertEquals(
    ORIGINS.parse("HTTPS://App.Example:443/, http://a:80,http://a:443 ,http://[::1]:*", false),
    { value: "https://app.example,http://a,http://a:443,http://[::1]:*" },
  );
});
