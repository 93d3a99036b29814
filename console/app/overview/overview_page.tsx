// The first page: what needs attention, live charts of the namespace, and the brokers.

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { Brokers } from "../cluster/brokers.tsx";
import { useScope } from "../scope.ts";
import { CATALOG_REFRESH_MS } from "../ui/catalog.tsx";
import { ifOffered } from "../ui/diagnosis.ts";
import { count, plural } from "../ui/format.ts";
import { Badge, Card, Heading } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Loading, Problem } from "../ui/states.tsx";
import { usePage } from "../ui/table.tsx";
import { Chart } from "./chart.tsx";
import { type Finding, findingsOf } from "./findings.ts";
import { Sampler } from "./sampler.ts";

const SAMPLE_MS = 5000;

/** The overview of the current namespace. */
export function OverviewPage(): JSX.Element {
  const { admin, data, namespace } = useScope();
  const sampler = useMemo(() => new Sampler(), []);
  const streams = useQuery(
    async () => (await Array.fromAsync(admin.streams.list())).filter(({ durable }) => durable),
    [],
    CATALOG_REFRESH_MS,
  );
  const cluster = useQuery(() =>
    ifOffered(Promise.all([
      Array.fromAsync(admin.nodes.list()),
      admin.placement.replication({ onlyLacking: true }),
    ])), []);
  const durable = streams.data;
  const sampling = useQuery(
    async () => {
      if (durable) await sampler.round(await data(), durable);
    },
    [durable?.map(({ name }) => name).join("/")],
    SAMPLE_MS,
  );
  const { activity, failures, points } = sampler;
  const [nodes = [], { items: shards = [] } = {}] = cluster.data ?? [];
  const findings = findingsOf({ namespace, nodes, shards, groups: activity.groups(), failures });
  const [shown, pager] = usePage(findings);
  const error = streams.error ?? cluster.error ?? sampling.error;
  const isChecked = cluster.data !== undefined && sampler.hasRun;
  const checked = `${count(activity.size)} of ${plural(durable?.length ?? 0, "durable stream")}`;
  return (
    <>
      <Heading title="Overview" />
      <Card title="Needs attention">
        {error && <Problem error={error} />}
        {findings.length > 0 ? <Findings findings={shown} /> : !error && (
          !isChecked ? <Loading /> : (
            <p class="note">
              <Badge tone="good">All clear</Badge> No problems in{" "}
              {cluster.data && "the cluster or in "}
              {checked}.
            </p>
          )
        )}
        {pager}
      </Card>
      <div class="charts">
        <Chart title="Records published per second" points={points} figure="publishedPerSecond" />
        <Chart title="Jobs finished per second" points={points} figure="finishedPerSecond" />
        <Chart title="Unfinished jobs" points={points} figure="backlog" />
      </div>
      <small>Measured on {checked} of {namespace}, while this page is open.</small>
      <Brokers />
    </>
  );
}

function Findings({ findings }: { findings: readonly Finding[] }): JSX.Element {
  return (
    <ul class="findings">
      {findings.map(({ kind, tone, text, href, remedy, command }) => (
        <li key={kind + text}>
          <Badge tone={tone}>{kind}</Badge>
          <div>
            <a href={href}>{text}</a>
            <span class="muted">{remedy}</span>
            {command && <code class="command">{command}</code>}
          </div>
        </li>
      ))}
    </ul>
  );
}
