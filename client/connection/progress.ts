// What the streams of one connection know about its speed (spec/client.md §15). Over TCP they share
// one queue, so a response is not overdue while a large frame arrives on another stream.

export class ConnectionProgress {
  /** When a read last brought only a part of a frame, on the monotonic clock. */
  partMs = -Infinity;
  /** The shortest time in which a new stream got a response, and at most a second. */
  roundTripMs = 1000;
}
