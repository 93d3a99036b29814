// The live charts of the brokers' traffic, or why there are none.

import type { JSX } from "preact";
import { diagnose } from "../ui/diagnosis.ts";
import { plural } from "../ui/format.ts";
import { Card } from "../ui/layout.tsx";
import { Empty } from "../ui/states.tsx";
import type { BrokerSampler } from "./broker_sampler.ts";
import { Chart } from "./chart.tsx";

const ADVICE: Readonly<Record<string, string>> = {
  forbidden: "They cover all tenants, so they need the permission `node.view:cluster:*`.",
};

/** Charts of the brokers' traffic. `error` is why no broker responded in the last round. */
export function TrafficCharts(
  { sampler: { points, traffic, failures }, error }: {
    sampler: BrokerSampler;
    error: Error | undefined;
  },
): JSX.Element {
  const advice = error && ADVICE[diagnose(error).kind];
  if (advice !== undefined) {
    return (
      <Card title="Traffic">
        <Empty title="No traffic, disk or certificate figures" advice={advice} />
      </Card>
    );
  }
  const [failure] = failures;
  return (
    <>
      <div class="charts traffic">
        <Chart title="Publishes per second" points={points} figure="published" />
        <Chart title="Deliveries per second" points={points} figure="delivered" />
        <Chart title="Jobs per second" points={points} figure="acknowledged" />
        <Chart title="Cache requests per second" points={points} figure="cacheRequests" />
      </div>
      <small>
        All tenants, on {plural(traffic.brokers().length, "broker")}.
        {failure && ` No figures from ${plural(failures.length, "broker")}: ${failure.message}`}
      </small>
    </>
  );
}
