// The space in front of an appended batch must fit the largest frame header, to encode in place.

import { assert } from "@std/assert";
import { EVENT_HEADROOM_BYTES } from "@felix/wire";
import { HEADROOM_BYTES } from "../../core/mod.ts";

Deno.test("an appended batch has space in front for the header of an event frame", () => {
  assert(HEADROOM_BYTES >= EVENT_HEADROOM_BYTES);
});
