// `felix raft` against a fake member: a response cannot inject rows or terminal escapes into the
// output, and a promotion is retried.

import { assertEquals, assertMatch } from "@std/assert";
import { raftCommand } from "../../tests/support/clusters/raft_command.ts";

const FORGED = "x\n127.0.0.1:1  member 9\x1b[2J";
const SHOWN = "x\\n127.0.0.1:1  member 9\\x1b[2J";

/** Runs `felix raft VERB` against a member that answers `body` with `status`. */
function against(status: number, body: unknown, ...args: string[]) {
  return answeredBy(() => Response.json(body, { status }), args);
}

async function answeredBy(answer: () => Response, args: string[]) {
  const options = { hostname: "127.0.0.1", port: 0, onListen: () => {} };
  await using server = Deno.serve(options, answer);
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

Deno.test("felix raft promote asks again while the learner has not caught up", async () => {
  const refusal = { error: "not_caught_up" };
  let asked = 0;
  const third = () =>
    ++asked < 3 ? Response.json(refusal, { status: 409 }) : Response.json({ result: 7 });
  assertEquals(await answeredBy(third, ["promote", "2"]), "entry 7\n");
  assertEquals(await against(409, refusal, "promote", "2"), "felix: refused: not_caught_up\n");
});

Deno.test("felix raft does not send the peer token beyond loopback unencrypted", async () => {
  // Without a token, the command could contact no member even if it accepted the address.
  const environment = { FELIX_RAFT_PEERS: "1=one.invalid:8444", FELIX_RAFT_CLUSTER_ID: "test" };
  const { text } = await raftCommand(environment, ["status"]);
  assertMatch(text, /FELIX_RAFT_TLS_CERT.*FELIX_RAFT_PLAINTEXT=true/);
});
