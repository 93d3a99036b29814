// The broker's readiness probe.

export type ReadyState = "starting" | "ready" | "draining";

export interface ProbeState {
  /** Changed by the process as it starts and stops. */
  ready: ReadyState;
  /** Number of assigned shards that are refused because of a wrong data directory. */
  readonly refused?: () => number;
  /** Whether the broker is still waiting for its replicas to catch up after a start. */
  readonly isCatchingUp?: () => boolean;
}

/** The `/ready` response; a 503 has the reason in its body. */
export function readiness({ ready, refused = () => 0, isCatchingUp }: ProbeState): Response {
  if (ready !== "ready") return new Response(ready, { status: 503 });
  const count = refused();
  if (count === 0) {
    return isCatchingUp?.() ? new Response("catching up", { status: 503 }) : new Response("ok");
  }
  return new Response(`${count} shards are refused: wrong data directory`, { status: 503 });
}
