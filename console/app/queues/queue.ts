// One queue as its views use it. Data and results stay bytes, whatever codec the application has.

import type { GroupHandle, QueueHandle } from "@felix/client";
import type { Scope } from "../scope.ts";

const BYTES = { encode: (data: unknown) => data as Uint8Array, decode: (data: Uint8Array) => data };

/** A queue in a scope. */
export interface Queue {
  readonly name: string;
  readonly group: string;
  readonly handle: () => Promise<QueueHandle<Uint8Array, Uint8Array>>;
  readonly groupHandle: () => Promise<GroupHandle>;
  /** The command `felix TOPIC VERB QUEUE ...rest` for it. */
  readonly command: (topic: string, verb: string, ...rest: readonly string[]) => string;
}

/** The queue of stream `name` and `group`. */
export function queueIn({ data, command }: Scope, name: string, group: string): Queue {
  return {
    name,
    group,
    handle: async () => (await data()).queue(name, { group, codec: BYTES }),
    groupHandle: async () => (await data()).group(name, group),
    command: (topic, verb, ...rest) =>
      command(topic, verb, name, ...rest, ...group === "workers" ? [] : ["--group", group]),
  };
}
