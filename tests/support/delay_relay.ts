// A TCP relay on loopback that delays each direction by half a round trip. It keeps the order of
// bytes, and stops reading from a sender that has too many bytes on their way.

import { type AddressInfo, connect, createServer, type Socket } from "node:net";

const MAX_HELD_BYTES = 128 * 1024 * 1024;

/** Relays every connection to `targetPort` on loopback. */
export async function delayRelay(
  targetPort: number,
  roundTripMs: number,
): Promise<AsyncDisposable & { readonly port: number }> {
  const directions = new DisposableStack();
  const server = createServer((front) => {
    const back = connect(targetPort, "127.0.0.1");
    // TCP's own handshake would take one round trip before the client can send.
    const openMs = performance.now() + roundTripMs;
    directions.defer(forward(front, back, roundTripMs / 2, openMs));
    directions.defer(forward(back, front, roundTripMs / 2, openMs));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    port: (server.address() as AddressInfo).port,
    async [Symbol.asyncDispose]() {
      directions.dispose();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

/** Forwards one direction from the time `openMs` on. Returns a function that stops it. */
function forward(from: Socket, to: Socket, delayMs: number, openMs: number): () => void {
  const held: { readonly dueMs: number; readonly bytes: Uint8Array | null }[] = [];
  let heldBytes = 0;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const deliver = (): void => {
    while (held.length > 0 && held[0]!.dueMs <= performance.now()) {
      const { bytes } = held.shift()!;
      if (bytes === null) to.end();
      else to.write(bytes, () => (heldBytes -= bytes.length) < MAX_HELD_BYTES && from.resume());
    }
    timer = held[0] && setTimeout(deliver, Math.max(1, held[0].dueMs - performance.now()));
  };
  const hold = (bytes: Uint8Array | null): void => {
    held.push({ dueMs: Math.max(openMs, performance.now()) + delayMs, bytes });
    heldBytes += bytes?.length ?? 0;
    if (heldBytes >= MAX_HELD_BYTES) from.pause();
    timer ??= setTimeout(deliver, delayMs);
  };
  const end = () => hold(null);
  from.setNoDelay(true).on("data", hold).on("close", end).on("error", () => {});
  return () => {
    clearTimeout(timer);
    from.off("data", hold).off("close", end).destroy();
  };
}
