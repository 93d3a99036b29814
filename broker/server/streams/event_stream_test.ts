// What two rooms have to agree on for events to be encoded in place.

import { assert } from "@std/assert";
import { EVENT_HEADROOM_BYTES } from "@felix/wire";
import { HEADROOM_BYTES } from "../../core/mod.ts";

Deno.test("an envelope has room in front for the header of an event frame", () => {
  assert(HEADROOM_BYTES >= EVENT_HEADROOM_BYTES);
});
