// Stores the handle that `add` returns as a step's result, so that a replay gets a handle again.
// Rule: only a handle that the worker's client can rebuild exactly gets a mark.

import { linkTo } from "../child_requests.ts";
import { JSON_CODEC } from "../../values/codec.ts";
import { FelixJob, type JobPlace } from "../job_handle.ts";
import type { QueueLink } from "../queue_link.ts";
import { DATA_FORMS, type Form, type Forms } from "./step_result.ts";

/** A handle as plain data. */
interface StoredJob extends JobPlace {
  readonly namespace: string;
  readonly queue: string;
  readonly group: string;
}

const forms = new WeakMap<QueueLink, Forms>();

/** The forms of the results of steps in the queue of `link`. */
export function formsOf(link: QueueLink): Forms {
  const known = forms.get(link) ?? { ...DATA_FORMS, job: jobForm(link) };
  forms.set(link, known);
  return known;
}

function jobForm({ jobs }: QueueLink): Form {
  return {
    store(value): StoredJob | undefined {
      const found = FelixJob.placeOf(value);
      // Another client may use another cluster, and a codec cannot be stored.
      if (found?.link.jobs !== jobs || found?.link.codec !== JSON_CODEC) return undefined;
      const { route, group } = found.link.scope;
      return { ...found.place, namespace: route.namespace, queue: route.name, group };
    },
    restore: (stored: StoredJob) => FelixJob.at(linkTo(jobs, stored), stored),
  };
}
