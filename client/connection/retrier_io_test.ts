// A call that gives up reports all its attempts, not only the last.

import { assertMatch, assertRejects } from "@std/assert";
import { connect } from "../client.ts";
import { ConnectionError } from "../errors/classes.ts";

Deno.test("the error for a silent broker gives the attempt count and the total time", async () => {
  const silent = Deno.listenDatagram({ transport: "udp", hostname: "127.0.0.1", port: 0 });
  const addresses = `127.0.0.1:${(silent.addr as Deno.NetAddr).port}`;
  const reconnect = { attempts: 3, backoffMs: 1 };
  const options = { addresses, tenant: "t", token: "t", dialTimeoutMs: 50, reconnect };
  const { message } = await assertRejects(() => connect(options), ConnectionError);
  silent.close();
  assertMatch(message, /within 50 ms.*gave up after 3 attempts in \d+ ms/);
});
