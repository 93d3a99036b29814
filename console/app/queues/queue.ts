// A queue as the console's views use it. Job data and results stay raw bytes, whichever codec the
// application uses.

import type { GroupHandle, JobInfo, QueueHandle } from "@felix/client";
import { queueStatus } from "@felix/client/internal";
import type { OfferedWord, QueueLink, QueueStatus } from "@felix/client/internal";
import { href } from "../route.ts";
import type { Scope } from "../scope.ts";
import type { Need } from "../session/permissions.ts";
import type { Tone } from "../ui/layout.tsx";

const BYTES = { encode: (data: unknown) => data as Uint8Array, decode: (data: Uint8Array) => data };

/** A job whose data and result are raw bytes. */
export type Job = JobInfo<Uint8Array, Uint8Array>;

/** The color of the job states that have one. */
export const TONES: Readonly<Record<string, Tone>> = {
  completed: "good",
  retrying: "warn",
  dead: "bad",
};

/** Whether a job in this state can no longer change. */
export function isFinal(state: string | undefined): boolean {
  return state === "completed" || state === "cancelled" || state === "expired";
}

/** Whether a job in this state has ended. A dead job has, until it is retried. */
export function hasEnded(state: string | undefined): boolean {
  return isFinal(state) || state === "dead";
}

/** A queue with the handles, links and permissions that its views need. */
export interface Queue {
  readonly name: string;
  readonly group: string;
  readonly handle: () => Promise<QueueHandle<Uint8Array, Uint8Array>>;
  readonly groupHandle: () => Promise<GroupHandle>;
  readonly status: () => Promise<QueueStatus>;
  /**
   * The permissions needed to add jobs, values and schedules (`add`), to cancel or promote jobs
   * (`change`), and for all other actions (`manage`).
   */
  readonly needs: Readonly<Record<"add" | "change" | "manage", readonly Need[]>>;
  /** Builds the URL fragment of one of the queue's views. */
  readonly link: (...parts: readonly string[]) => string;
  /** Builds the command line `felix TOPIC VERB QUEUE ...rest` for this queue. */
  readonly command: (topic: string, verb: string, ...rest: readonly OfferedWord[]) => string;
}

/**
 * Builds the `Queue` for stream `name` and consumer group `group`. Pass `namespace` to reach a
 * related job outside the current namespace.
 */
export function queueIn(
  scope: Scope,
  name: string,
  group: string,
  namespace: string = scope.namespace,
): Queue {
  const data = async () => (await scope.client()).namespace(namespace);
  return {
    name,
    group,
    handle: async () => (await data()).queue(name, { group, codec: BYTES }),
    groupHandle: async () => (await data()).group(name, group),
    status: async () => queueStatus((await data()).queue(name, { group })),
    needs: {
      add: [["stream.publish", name]],
      change: [["stream.publish", name], ["group.consume", name, group]],
      manage: [["group.manage", name, group]],
    },
    link: (...parts) => href(namespace, "queues", name, group, ...parts),
    command: (topic, verb, ...rest) =>
      scope.command(topic, verb, name, ...rest, { group: group !== "workers" && group }),
  };
}

/** Counts the completed jobs whose outcome is still stored. */
export async function countCompleted(queue: Queue): Promise<number> {
  const link = await (await queue.handle() as unknown as { link(): Promise<QueueLink> }).link();
  const shards = await link.askAll("deno.job_finished", { state: "completed", limit: 0 }, {});
  return shards.reduce((sum, { count }) => sum + Number(count ?? 0), 0);
}

/** A stable reference to a job. By the time the user clicks, a newer job may have taken its id. */
export function refOf({ ref, id }: Job): string {
  return ref ?? id;
}

/** A job's display name: its id or, if a newer job has reused that id, `formerId (id)`. */
export function nameOf({ id, formerId }: Job): string {
  return formerId === undefined ? id : `${formerId} (${id})`;
}
