// The API's process. At shutdown it answers the requests in flight, and then closes its client.

// deno-lint-ignore-file no-console -- the service logs to its output

import { connect } from "@felix/client";
import { apiOf } from "./api.ts";
import { openShop } from "./shop.ts";
import { shutdownRequested } from "./shutdown.ts";

await using client = await connect({ clientName: "shop-api" });
const shutdown = shutdownRequested();
const port = Number(Deno.env.get("PORT") ?? 8000);
const server = Deno.serve({ hostname: "127.0.0.1", port }, apiOf(openShop(client)).fetch);

await shutdown;
await server.shutdown();
console.log("the API has stopped");
