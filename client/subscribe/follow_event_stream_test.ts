// A subscription backs off while its event streams keep ending (spec/client.md §7).

import { assert } from "@std/assert";
import { connectTo } from "../testing/fixture.ts";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { accepting } from "../testing/shards.ts";
import { sleep, test } from "../../tests/scripted/virtual_time.ts";

test("a subscription whose streams end without an event backs off", async () => {
  const script = accepting((events, _, subscription_id) =>
    events.send({ type: "subscription_lagged", subscription_id, resume_from: 0n })
  );
  await using broker = await ScriptedBroker.start(script);
  await using client = await connectTo(broker, { reconnect: {} });
  await using _subscription = await client.stream("orders").subscribe();
  await sleep(3000);
  const { length } = broker.of("subscribe");
  assert(length > 2 && length < 30, `${length} subscriptions`);
});
