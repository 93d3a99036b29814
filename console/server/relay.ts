// Relays between the page's WebSocket and a broker's. The Felix protocol has its own flow control
// and authentication, so the relay buffers little and makes no decisions.

import { refusal } from "./site.ts";

/** Upgrades `request` once the broker at `url` has accepted the same subprotocol. */
export async function relayWebSocket(
  request: Request,
  url: string,
  client: Deno.HttpClient,
): Promise<Response> {
  const protocols = request.headers.get("sec-websocket-protocol")?.split(/\s*,\s*/) ?? [];
  // Deno's constructor accepts an options object, where the DOM types allow only protocols.
  const broker = new WebSocket(url, { protocols, client } as unknown as string[]);
  broker.binaryType = "arraybuffer";
  const early: ArrayBuffer[] = [];
  broker.onmessage = ({ data }) => early.push(data);
  const isOpen = await new Promise<boolean>((resolve) => {
    broker.onopen = () => resolve(true);
    broker.onerror = broker.onclose = () => resolve(false);
  });
  if (!isOpen) return refusal(502, "unavailable", `${url} cannot be reached`);
  try {
    const { socket: page, response } = Deno.upgradeWebSocket(request, {
      protocol: broker.protocol,
    });
    page.binaryType = "arraybuffer";
    page.onopen = () => {
      for (const data of early) page.send(data);
      pipe(broker, page);
      if (broker.readyState !== WebSocket.OPEN) page.close();
    };
    pipe(page, broker);
    return response;
  } catch (error) {
    broker.close();
    throw error;
  }
}

function pipe(from: WebSocket, to: WebSocket): void {
  from.onmessage = ({ data }) => to.readyState === WebSocket.OPEN && to.send(data);
  from.onerror = from.onclose = () => to.close();
}
