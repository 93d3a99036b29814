// Samples broker statistics, with one request per broker, so that an unresponsive broker never
// hides the others.

import type { FelixClient, InspectedBroker } from "@felix/client";
import { ifOffered } from "../ui/diagnosis.ts";
import { extended, type Point } from "./history.ts";
import { type Figure, Traffic } from "./traffic.ts";

/** Requests statistics from every broker; returns the responses and the errors separately. */
export async function askBrokers(
  client: FelixClient,
  connections = false,
): Promise<{ answers: InspectedBroker[]; failures: Error[] }> {
  const known = await ifOffered(client.refreshTopology()) ?? [];
  const targets = known.length === 0 ? [{}] : known.map(({ addr }) => ({ broker: addr }));
  const outcomes = await Promise.allSettled(
    targets.map((each) => client.inspect.broker({ ...each, connections })),
  );
  return {
    answers: outcomes.flatMap((each) => each.status === "fulfilled" ? each.value : []),
    failures: outcomes.flatMap((each) => each.status === "rejected" ? each.reason : []),
  };
}

/** Samples the traffic of all brokers while the page is open. */
export class BrokerSampler {
  readonly traffic: Traffic = new Traffic();
  /** The points of the overview's traffic chart, oldest first. */
  points: readonly Point<Figure>[] = [];
  /** Errors of the brokers that failed in the last round. */
  failures: readonly Error[] = [];

  /** Samples every broker once. Throws the first failure if none responds. */
  async round(client: FelixClient): Promise<true> {
    const { answers, failures } = await askBrokers(client);
    this.failures = failures;
    const { traffic } = this;
    traffic.record(answers);
    this.points = extended(this.points, {
      atMs: Date.now(),
      published: traffic.perSecond("published"),
      delivered: traffic.perSecond("delivered"),
      acknowledged: traffic.perSecond("acknowledged"),
      cacheRequests: traffic.perSecond("cacheRequests"),
    });
    if (answers.length === 0) throw this.failures[0];
    return true;
  }
}
