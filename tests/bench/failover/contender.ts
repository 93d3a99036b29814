// What the failover benchmark needs from a system of three servers, which are numbered from 1.

export const SERVERS = [1, 2, 3];
/** How the set-up waits for the servers. */
export const WAIT = { everyMs: 300, deadlineMs: 90_000 };

/** One row: what happens to which server. */
export interface Event {
  readonly name: string;
  readonly fault: "none" | "suspend" | "kill" | "terminate";
  /** The server that fails. It leads everything but the bystander's stream. */
  readonly victim: number;
  /** The server that leads the control plane, or JetStream's meta group. */
  readonly control: number;
}

/** A server that stays up, and leads the bystander's stream. */
export function bystanderOf({ victim }: Event): number {
  return victim % SERVERS.length + 1;
}

export type Call = () => Promise<unknown>;

/** The calls of an application. A new client connects, and publishes to the bystander's stream. */
export type Calls = Record<"publish" | "get" | "put" | "job" | "bystander" | "new client", Call>;

/** Receives the time at which a job or record was sent, when it arrives. */
export type OnArrival = (column: "job" | "subscriber", sentMs: number) => void;

/** Three running servers with an application, arranged for one event. */
export interface Contender {
  readonly calls: Calls;
  /** Whether every leader is where the event wants it. */
  isArranged(): Promise<boolean>;
  suspend(): void;
  kill(): Promise<unknown>;
  /** Stops the victim gracefully, and starts it again. */
  terminate(): Promise<void>;
}

/** Starts a contender; disposing `resources` stops it. */
export type Start = (
  event: Event,
  onArrival: OnArrival,
  resources: AsyncDisposableStack,
) => Promise<Contender>;
