// `felix group list` while a shard has no leader.

import { connect } from "@felix/client";
import { ShardUnavailableError } from "@felix/client/errors";
import { FEATURE_EXTENDED, GROUP_LIST } from "@felix/wire";
import { assert, assertMatch, assertRejects } from "@std/assert";
import { MemoryBroker } from "../../tests/scripted/memory_broker.ts";
import { DEFAULT_FEATURES, ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { Call } from "../call.ts";
import { parseCommandLine } from "../command_line.ts";
import { GROUP_STATE_COMMANDS } from "./group_state.ts";

test("group list prints the shards that it has, and then fails", async () => {
  const counts = {
    in_flight: 0,
    owed: 0,
    dead_letters: 0,
    oldest_claim_ms: 0,
    highest_attempts: 0,
  };
  const groups = [{ group: "billing", shard: 0, committed: 3, tail: 5, ...counts }];
  await using broker = await ScriptedBroker.start({
    message(stream, message) {
      if (message.type !== "extension" || message.name !== GROUP_LIST) return false;
      const body = { groups, shards: [{ shard: 0, tail: 5 }] };
      stream.send({ ...message, body });
      return true;
    },
  }, {
    memory: new MemoryBroker({ wide: 2 }),
    features: (DEFAULT_FEATURES | FEATURE_EXTENDED) >>> 0,
  });
  const { address: addresses, socket: { transport } } = broker;
  let printed = "";
  const parsed = parseCommandLine(GROUP_STATE_COMMANDS, ["group", "list", "wide"]);
  assert("command" in parsed);
  const call = new Call(
    { out: (text: string) => printed += text } as never,
    parsed.args,
    parsed.flags,
  );
  call.connect = () => connect({ addresses, transport, tenant: "t1", token: "a-token" });
  await assertRejects(() => parsed.command.run(call), ShardUnavailableError, "1 of the 2 shards");
  assertMatch(printed, /billing +0 /);
});
