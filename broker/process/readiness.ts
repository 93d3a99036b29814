// Whether this broker wants clients, as its probes say it.

/** Whether the process wants clients. */
export type ReadyState = "starting" | "ready" | "draining";

/** What the probes read. */
export interface ProbeState {
  /** Changed by the process as it starts and stops. */
  ready: ReadyState;
  /** Shards that are refused although they are this broker's. */
  readonly refused?: () => number;
  /** Whether it still waits for its replicas after a start. */
  readonly isCatchingUp?: () => boolean;
}

/** The answer of `/ready`: why not, in its body. */
export function readiness({ ready, refused = () => 0, isCatchingUp }: ProbeState): Response {
  if (ready !== "ready") return new Response(ready, { status: 503 });
  const count = refused();
  if (count === 0) {
    return isCatchingUp?.() ? new Response("catching up", { status: 503 }) : new Response("ok");
  }
  return new Response(`${count} shards are refused: wrong data directory`, { status: 503 });
}
