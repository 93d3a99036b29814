// The relay as a process of its own, so that a busy client does not add to its delay. Its
// arguments are the server's port and the round trip in milliseconds.

import { delayRelay } from "../../support/delay_relay.ts";
import { sendLine, untilStdinEnds } from "../worker.ts";

const { port } = await delayRelay(Number(Deno.args[0]), Number(Deno.args[1]));
sendLine({ port });
await untilStdinEnds();
