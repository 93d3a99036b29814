// The first page: what needs attention, live charts of the brokers and the namespace, and the
// list of brokers.

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { Brokers } from "../cluster/brokers.tsx";
import { useScope } from "../scope.ts";
import { ifOffered } from "../ui/diagnosis.ts";
import { count, plural } from "../ui/format.ts";
import { Badge, Card, Heading } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Loading, Problem } from "../ui/states.tsx";
import { usePage } from "../ui/table.tsx";
import { BrokerSampler } from "./broker_sampler.ts";
import { Chart } from "./chart.tsx";
import { clusterEvidence } from "./cluster_evidence.ts";
import type { Finding } from "./finding.ts";
import { findingsOf } from "./findings.ts";
import { GroupSampler } from "./group_sampler.ts";
import { TrafficCharts } from "./traffic_charts.tsx";

const BROKERS_MS = 5000;
const GROUPS_MS = 10_000;
/** Refresh interval of the stream list, which is this page's most expensive request. */
const STREAMS_MS = 60_000;

/** The overview of the cluster and the current namespace. */
export function OverviewPage(): JSX.Element {
  const { admin, client, data, namespace } = useScope();
  const [brokers, groups] = useMemo(() => [new BrokerSampler(), new GroupSampler()] as const, []);
  const figures = useQuery(async () => brokers.round(await client()), [], BROKERS_MS);
  const streams = useQuery(
    async () =>
      (await Array.fromAsync(admin.streams.list())).flatMap(({ name, durable }) =>
        durable ? name : []
      ),
    [],
    STREAMS_MS,
  );
  const cluster = useQuery(() => ifOffered(clusterEvidence(admin)), []);
  const durable = streams.data;
  const sampling = useQuery(
    async () => {
      if (durable) await groups.round(await data(), durable);
    },
    [durable?.join("/")],
    GROUPS_MS,
  );
  const { activity, failures, points } = groups;
  const states = brokers.traffic.brokers();
  const findings = findingsOf({
    namespace,
    ...cluster.data ?? { nodes: [], shards: [] },
    states,
    nowMs: Date.now(),
    groups: activity.groups(),
    failures,
  });
  const problems = findings.filter(({ tone }) => tone !== "plain");
  const notices = findings.filter(({ tone }) => tone === "plain");
  const [shown, pager] = usePage("problems", problems);
  const [shownNotices, noticePager] = usePage("notices", notices);
  const error = streams.error ?? cluster.error ?? sampling.error;
  const isChecked = cluster.data !== undefined && groups.hasRun && (figures.data || figures.error);
  const checked = `${count(activity.size)} of ${plural(durable?.length ?? 0, "durable stream")}`;
  const places = [
    ...cluster.data ? ["the cluster"] : [],
    ...states.length > 0 ? [plural(states.length, "broker")] : [],
    checked,
  ];
  return (
    <>
      <Heading title="Overview" />
      <Card title="Needs attention">
        {error && <Problem error={error} />}
        {problems.length === 0 && !error && (
          !isChecked ? <Loading /> : (
            <p class="note">
              <Badge tone="good">All clear</Badge> Checked{" "}
              {new Intl.ListFormat("en").format(places)}.
            </p>
          )
        )}
        {problems.length > 0 && <Findings findings={shown} />}
        {pager}
      </Card>
      {notices.length > 0 && (
        <Card title="Notices">
          <Findings findings={shownNotices} />
          {noticePager}
        </Card>
      )}
      <TrafficCharts sampler={brokers} error={figures.error} />
      <div class="charts">
        <Chart
          title={`Jobs finished per second in ${namespace}`}
          points={points}
          figure="finishedPerSecond"
        />
        <Chart title={`Unfinished jobs in ${namespace}`} points={points} figure="backlog" />
      </div>
      <small>Measured on {checked}, while this page is open.</small>
      <Brokers />
    </>
  );
}

function Findings({ findings }: { findings: readonly Finding[] }): JSX.Element {
  return (
    <ul class="findings">
      {findings.map(({ kind, tone, text, href, remedy, command }) => (
        <li key={kind + text}>
          <Badge tone={tone === "plain" ? undefined : tone}>{kind}</Badge>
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
