// One queue as its views use it. Data and results stay bytes, whatever codec the application has.

import type { GroupHandle, JobInfo, QueueHandle } from "@felix/client";
import { href } from "../route.ts";
import type { Scope } from "../scope.ts";
import type { Need } from "../session/permissions.ts";

const BYTES = { encode: (data: unknown) => data as Uint8Array, decode: (data: Uint8Array) => data };

/** A job as its views use it. */
export type Job = JobInfo<Uint8Array, Uint8Array>;

/** A queue in a scope. */
export interface Queue {
  readonly name: string;
  readonly group: string;
  readonly handle: () => Promise<QueueHandle<Uint8Array, Uint8Array>>;
  readonly groupHandle: () => Promise<GroupHandle>;
  /** The permissions to add jobs and schedules, to cancel or promote jobs, and to do the rest. */
  readonly needs: Readonly<Record<"add" | "change" | "manage", readonly Need[]>>;
  /** The fragment of one of its views. */
  readonly link: (...parts: readonly string[]) => string;
  /** The command `felix TOPIC VERB QUEUE ...rest` for it. */
  readonly command: (topic: string, verb: string, ...rest: readonly string[]) => string;
}

/** The queue of stream `name` and `group`. Related jobs may be in another `namespace`. */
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
    needs: {
      add: [["stream.publish", name]],
      change: [["stream.publish", name], ["group.consume", name, group]],
      manage: [["group.manage", name, group]],
    },
    link: (...parts) => href(namespace, "queues", name, group, ...parts),
    command: (topic, verb, ...rest) =>
      scope.command(topic, verb, name, ...rest, ...group === "workers" ? [] : ["--group", group]),
  };
}

/** A stable reference to a job: by the time of a click, a newer job may have its id. */
export function refOf({ ref, id }: Job): string {
  return ref ?? id;
}

/** The id that a job was added with, and its `ref` if a newer job has that id. */
export function nameOf({ id, formerId }: Job): string {
  return formerId === undefined ? id : `${formerId} (${id})`;
}
