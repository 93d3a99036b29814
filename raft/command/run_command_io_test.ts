// A member's response cannot inject rows or terminal escapes into the output of `felix raft`.

import { assertEquals } from "@std/assert";
import { raftCommand } from "../../tests/support/clusters/raft_command.ts";

const FORGED = "x\n127.0.0.1:1  member 9\x1b[2J";
const SHOWN = "x\\n127.0.0.1:1  member 9\\x1b[2J";

/** Runs `felix raft VERB` against a member that answers `body` with `status`. */
async function against(status: number, body: unknown, ...args: string[]) {
  const options = { hostname: "127.0.0.1", port: 0, onListen: () => {} };
  await using server = Deno.serve(options, () => Response.json(body, { status }));
  const address = `127.0.0.1:${server.addr.port}`;
  const environment = {
    FELIX_RAFT_PEERS: `1=${address}`,
    FELIX_RAFT_CLUSTER_ID: "test",
    FELIX_RAFT_PEER_TOKEN: "a-token-that-is-long-enough-to-be-one",
  };
  const { text } = await raftCommand(environment, args);
  return text.replaceAll(address, "ADDRESS");
}

Deno.test("felix raft escapes control characters in a member's response", async () => {
  const state = { id: 1, role: FORGED, term: 1, applied: 2, lastIndex: 2, notReady: null };
  assertEquals(
    await against(200, state, "status"),
    `ADDRESS  member 1  ${SHOWN}  term 1  applied 2 of 2  ready\n`,
  );
  const group = { leader: 1, voters: [{ id: 1, address: FORGED }], learners: [] };
  assertEquals(await against(200, group, "members"), `1  ${SHOWN}  votes\n`);
  const refused = await against(400, { error: FORGED }, "promote", "2");
  assertEquals(refused, `felix: refused: ${SHOWN}\n`);
});
