// Deleting a credential in a three-server cluster closes every connection and subscription that
// uses its tokens, and no others.

import { assert, assertEquals, assertInstanceOf, assertRejects } from "@std/assert";
import { connect, type FelixClient } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { AuthError, SubscriptionLostError } from "@felix/client/errors";
import { Machines } from "../support/clusters/machines.ts";
import { LONG_WAIT } from "../support/clusters/operations_page.ts";
import { poll, within } from "../support/poll.ts";
import { metricIn } from "../support/servers.ts";

const DELETED = "the token's credential was deleted";

/** The error that ends a reader. */
async function endOf(reader: AsyncIterable<unknown>): Promise<unknown> {
  // A watch reports the error in its last item instead of throwing.
  const items = Array.fromAsync(reader) as Promise<{ error?: unknown }[]>;
  return await items.then((all) => all.at(-1)?.error, (error) => error);
}

Deno.test("deleting a credential disconnects every client with a token from it", async () => {
  await using machines = await Machines.create();
  await machines.launch([1, 2, 3]);
  const create = async () => {
    const allow = "--allow stream.subscribe,stream.publish:orders --allow cache.read:prices";
    const file = `${machines.folder}/shop.credentials.json`;
    await machines.felix(`credential create shop ${allow}`);
    const credentials = JSON.parse(await Deno.readTextFile(file));
    await Deno.remove(file);
    return credentials;
  };
  const own = machines.admin.credentials;
  using admin = new AdminClient({ credentials: own });
  await admin.streams.create({ name: "orders", shards: 3 });
  await admin.caches.create({ name: "prices" });
  const credentials = await create();
  const { brokers: addresses, tenant, ca, serverName } = credentials;
  const reach = { addresses, tenant, tls: { caCerts: [ca] }, ...serverName && { serverName } };
  const tokenOf = (backend: FelixClient) =>
    backend.createToken({ subject: "ada", allow: ["stream.read:orders"] });
  const follow = (client: FelixClient) =>
    poll(() => client.stream("orders").subscribe(), LONG_WAIT);

  await using backend = await connect({ credentials });
  await using bystander = await connect({ credentials: own });
  const token = await tokenOf(backend);
  await using user = await connect({ ...reach, token });
  await using idle = await connect({ ...reach, token, addresses: addresses[0] });
  await using unaffected = await follow(bystander);
  const ends = [
    endOf(await follow(user)),
    endOf(await follow(backend)),
    endOf(await poll(() => backend.cache("prices").watch({ prefix: "" }), LONG_WAIT)),
    backend.queue("orders").work(() => {}).done.catch((error) => error),
  ];
  await backend.stream("orders").publish("before");

  await admin.credentials.delete("shop");
  const errors = await within(Promise.all(ends), "the end of every reader", 20_000);
  for (const end of errors) {
    const error = end instanceof SubscriptionLostError ? end.cause : end;
    assertInstanceOf(error, AuthError);
    assert(!end.retryable && !error.retryable && error.message.includes("deleted"), error.message);
  }
  // Brokers learn of the deletion one by one, so an interrupted publish has an unknown outcome.
  const publish = () => backend.stream("orders").publish("after");
  await poll(() => assertRejects(publish, AuthError, "deleted"), LONG_WAIT);
  await assertRejects(() => tokenOf(backend), Error, "deleted");

  await using successor = await connect({ credentials: await create() });
  await using next = await connect({ ...reach, token: await tokenOf(successor) });
  await (await follow(next)).close();
  await successor.stream("orders").publish("again");
  for await (const event of unaffected) if (event.text() === "again") break;
  for (const address of addresses) {
    const visit = () => connect({ ...reach, token, addresses: address }).then((c) => c.close());
    await poll(() => assertRejects(visit, AuthError, DELETED), LONG_WAIT);
  }

  // Close only the clients that were not revoked. If no connection remains, the brokers must have
  // closed those of the revoked clients.
  await Promise.all([bystander, successor, next].map((client) => client.close()));
  const { ports } = JSON.parse(
    await Deno.readTextFile(`${machines.folder}/prod/node-1/cluster.json`),
  );
  const metrics = `http://${addresses[0].split(":")[0]}:${ports.brokerMetrics}/metrics`;
  await poll(async () => {
    const page = await (await fetch(metrics)).text();
    assertEquals(metricIn(page, "felix_quic_connections"), 0);
    return true;
  }, LONG_WAIT);
  await assertRejects(() => idle.stream("orders").read(), AuthError, DELETED);
});
