// The client sends plain bytes only to a broker that takes them (spec/wire.md §5.9).

import { FEATURE_PUBLISH_CONDITIONAL } from "@felix/wire";
import { assertRejects } from "@std/assert";
import { DEFAULT_FEATURES, ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { FelixError } from "../errors/felix_error.ts";
import { connectTo } from "../testing/fixture.ts";

test("a batch that an older broker takes only as base64 fails with that reason", async () => {
  const features = (DEFAULT_FEATURES | FEATURE_PUBLISH_CONDITIONAL) >>> 0;
  await using broker = await ScriptedBroker.start({}, { features, maxFrameBytes: 100_000 });
  await using client = await connectTo(broker);
  await assertRejects(
    () => client.stream("orders").publish(new Uint8Array(90_000), { expectedOffset: 0n }),
    FelixError,
    "only as base64, which is a third larger: send fewer, or upgrade it to 0.11.0",
  );
});
