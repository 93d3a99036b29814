// The space in front of an appended batch must fit the largest frame header, to encode in place.

import { assert } from "@std/assert";
import { EVENT_HEADROOM_BYTES } from "@felix/wire";
import { HEADROOM_BYTES } from "../../core/mod.ts";

Deno.test("the space reserved before an appended batch fits an event frame's header", () => {
  assert(HEADROOM_BYTES >= EVENT_HEADROOM_BYTES);
});
