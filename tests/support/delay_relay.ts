// A TCP relay on loopback that delays each direction by half a round trip, and can limit its rate.
// It keeps the order of bytes, and stops reading from a sender with too many bytes on their way.

import { type AddressInfo, connect, createServer, type Socket } from "node:net";

const MAX_HELD_BYTES = 128 * 1024 * 1024;
/** On a slow link, connections take turns in packets of this size. */
const PACKET_BYTES = 4096;

/** One direction of the link, which all connections share. */
class Direction {
  bytesPerMs = Infinity;
  freeMs = 0;
  bytes = 0;
  /** The longest chain of crossings, one after another, that has ended in this direction. */
  crossings = 0;
}

export interface DelayRelay extends AsyncDisposable {
  readonly port: number;
  /** Totals so far. Round trips count only if they follow one another, however long each takes. */
  counts(): { readonly bytes: number; readonly roundTrips: number };
  /** Sets the rate of each direction; `Infinity` removes the limit. */
  limit(bitsPerSecond: number): void;
  /** Closes the present connections, and loses the bytes that are on their way. */
  reset(): void;
}

/** Relays every connection to `targetPort` on loopback. */
export async function delayRelay(targetPort: number, roundTripMs: number): Promise<DelayRelay> {
  let forwards = new DisposableStack();
  const up = new Direction();
  const down = new Direction();
  const server = createServer((front) => {
    const back = connect(targetPort, "127.0.0.1");
    // TCP's own handshake would take one round trip before the client can send.
    const timing = { delayMs: roundTripMs / 2, openMs: performance.now() + roundTripMs };
    forwards.defer(forward(front, back, { ...timing, own: up, opposite: down }));
    forwards.defer(forward(back, front, { ...timing, own: down, opposite: up }));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    port: (server.address() as AddressInfo).port,
    counts: () => ({ bytes: up.bytes + down.bytes, roundTrips: Math.ceil(down.crossings / 2) }),
    limit(bitsPerSecond) {
      up.bytesPerMs = down.bytesPerMs = bitsPerSecond / 8000;
    },
    reset() {
      forwards.dispose();
      forwards = new DisposableStack();
    },
    async [Symbol.asyncDispose]() {
      forwards.dispose();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

interface Path {
  readonly delayMs: number;
  /** Nothing leaves before this time. */
  readonly openMs: number;
  readonly own: Direction;
  readonly opposite: Direction;
}

interface Chunk {
  readonly dueMs: number;
  /** `null` ends the connection. */
  readonly bytes: Uint8Array | null;
  readonly crossings: number;
  /** Whether the chunk has had its turn on a slow link. */
  readonly isPacket?: true;
}

/** Forwards one direction of a connection. Returns a function that stops it. */
function forward(from: Socket, to: Socket, { delayMs, openMs, own, opposite }: Path): () => void {
  const held: Chunk[] = [];
  let heldBytes = 0;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const queuePacket = (bytes: Uint8Array, crossings: number): void => {
    const packet = bytes.subarray(0, PACKET_BYTES);
    const rest = bytes.subarray(PACKET_BYTES);
    own.freeMs = Math.max(own.freeMs, performance.now()) + packet.length / own.bytesPerMs;
    if (rest.length > 0) held.unshift({ dueMs: 0, bytes: rest, crossings });
    held.unshift({ dueMs: own.freeMs, bytes: packet, crossings, isPacket: true });
  };
  const deliver = (): void => {
    while (held.length > 0 && held[0]!.dueMs <= performance.now()) {
      const { bytes, crossings, isPacket } = held.shift()!;
      if (bytes === null) to.end();
      else if (own.bytesPerMs < Infinity && !isPacket) queuePacket(bytes, crossings);
      else {
        own.crossings = Math.max(own.crossings, crossings);
        to.write(bytes, () => (heldBytes -= bytes.length) < MAX_HELD_BYTES && from.resume());
      }
    }
    timer = held[0] && setTimeout(deliver, Math.max(1, held[0].dueMs - performance.now()));
  };
  const hold = (bytes: Uint8Array | null): void => {
    const dueMs = Math.max(openMs, performance.now()) + delayMs;
    held.push({ dueMs, bytes, crossings: opposite.crossings + 1 });
    own.bytes += bytes?.length ?? 0;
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
