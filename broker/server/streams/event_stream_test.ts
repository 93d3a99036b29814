// An envelope's headroom must fit the largest frame header, for in-place encoding.

import { assert } from "@std/assert";
import { EVENT_HEADROOM_BYTES } from "@felix/wire";
import { HEADROOM_BYTES } from "../../core/mod.ts";

Deno.test("an envelope has room in front for the header of an event frame", () => {
  assert(HEADROOM_BYTES >= EVENT_HEADROOM_BYTES);
});
