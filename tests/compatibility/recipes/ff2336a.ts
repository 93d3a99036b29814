// The recipes of the guides of 0.6.0 that earlier guides did not have. Only their comments,
// output and placeholders differ from the printed text. If one breaks, fix the code.

import { bullmqBackend } from "@felix/client/bullmq";
import { DAY, type Given, handle, type Mail, send } from "./given.ts";

/** docs/queues.md */
export async function debounce({ client, print }: Given) {
  const mail = client.queue<Mail, string>("mail", { create: true });
  mail.work((job) => send(job.data));
  const debounce = { id: "summary", delayMs: 2000, replace: true };
  await mail.add({ to: "ada" }, debounce);
  const summary = await mail.add({ to: "ada and bob" }, debounce);
  print(await summary.result());
}

/** docs/steps.md */
export async function declined({ client, print }: Given) {
  class Declined extends Error {
    override name = "Declined";
  }
  const payments = client.queue("payments", { create: true });
  payments.work(async (job) => {
    try {
      return await job.step("charge", ({ attempt }) => {
        throw attempt === 1 ? new Error("no network") : new Declined("no funds");
      }, { attempts: 5, timeoutMs: 10_000, retryIf: (error) => !(error instanceof Declined) });
    } catch (error) {
      if (!(error instanceof Declined)) throw error;
      await job.sleep("grace period", 100);
      return `declined: ${error.message}`;
    }
  }, { errors: [Declined] });
  print(await (await payments.add({})).result());
}

/** docs/steps.md */
export async function rerun({ client, print }: Given) {
  let address = "";
  const parcels = client.queue("parcels", { create: true });
  parcels.work(async (job) => {
    const to = await job.step("look up address", () => address);
    if (to === "") throw new Error("no address");
    return `shipped to ${to}`;
  });

  const parcel = await parcels.add({}, { attempts: 1 });
  print(await parcel.result().catch((error) => error.code));
  address = "Oslo";
  await parcel.retry({ rerun: ["look up address"] });
  print(await parcel.result());
}

/** docs/bullmq.md */
export async function bullmq({ connect }: Given) {
  await handle(bullmqBackend(connect, { create: { retentionMs: 7 * DAY } }));
}
