// Programs that call a handler themselves, as fakes and wrappers of a queue do. They depend on what
// a callback is given, which the records in `released/` compare only from the caller's side.

import type {
  GroupWorker,
  HandlerJob,
  HandlerOfAnyJob,
  QueueHandle,
  WorkflowJob,
} from "@felix/client";
import type { TestJob } from "../../testing.ts";

type Work = Pick<QueueHandle<number>, "work">;
type Handler = Parameters<Work["work"]>[0];

export function of040(job: HandlerJob<number>, test: TestJob<number>, worker: GroupWorker): Work {
  const handler: Handler = (job) => job.step<number>("double", () => 2 * job.data);
  handler(test);
  return { work: (handler) => (handler(job), worker) };
}

export function of050(queue: Work, job: WorkflowJob<number>): Work {
  const start = (handler: Handler) => (handler(job), queue.work(handler));
  start((job: WorkflowJob<number>) => job.restart(1));
  start(async (job) => job.restart(1 + await job.waitFor<number>("next")));
  queue.work(async (job) => job.restart(1 + await job.waitFor<number>("next")));
  // @ts-expect-error -- `work` itself still checks the data of a restart
  queue.work((job) => job.restart("text"));
  return { work: (handler, options) => queue.work(handler, options) };
}

export function severalQueuesOf050(
  mail: QueueHandle<{ to: string }, void>,
  sms: QueueHandle<{ phone: string }, void>,
  run: (job: WorkflowJob<number>) => Promise<string>,
): Parameters<QueueHandle<number, string>["work"]>[0] {
  for (const queue of [mail, sms]) {
    queue.work(async () => {});
    queue.work((job) => job.log("to" in job.data ? job.data.to : job.data.phone));
  }
  return (job) => run(job);
}

export function of060(queue: Work): void {
  queue.work<HandlerOfAnyJob<number, unknown>>((job) => job.data);
}
