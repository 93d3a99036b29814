// The queues of a namespace. Brokers list groups per stream, so only one page of streams is queried
// at a time.

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { useScope } from "../scope.ts";
import { CreateStream } from "../streams/stream_actions.tsx";
import { Catalog, CATALOG_REFRESH_MS } from "../ui/catalog.tsx";
import { Heading } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded, Problem } from "../ui/states.tsx";
import { usePage } from "../ui/table.tsx";
import { GroupTable } from "./group_table.tsx";
import { countedGroupsOf } from "./groups.ts";
import { JobPage } from "./job_page.tsx";
import { KafkaGroups } from "./kafka_groups.tsx";
import { QueuePage } from "./queue_page.tsx";
import { GroupRates } from "./rates.ts";

/** Shows the list of queues, or the queue or job that the URL names. */
export function QueuesPage(
  { rest: [name, group, tab, id] }: { rest: readonly string[] },
): JSX.Element {
  if (!name) return <QueueList />;
  if (group && tab === "job" && id) {
    return <JobPage key={`${group}/${id}`} name={name} group={group} id={id} />;
  }
  return <QueuePage key={group} name={name} group={group || "workers"} tab={tab} />;
}

function QueueList(): JSX.Element {
  const { admin, link } = useScope();
  const streams = useQuery(
    async () => (await Array.fromAsync(admin.streams.list())).filter(({ durable }) => durable),
    [],
    CATALOG_REFRESH_MS,
  );
  return (
    <>
      <Heading title="Queues">
        <CreateStream kind="queue" onDone={streams.reload} />
      </Heading>
      <Catalog
        noun="queue"
        title="Queues and consumer groups"
        query={streams}
        link={(name) => link("queues", name)}
        empty={<Empty title="No queues yet" advice="Create one, or choose another namespace." />}
      >
        {(rows) => <Groups streams={rows.map(({ name }) => name)} />}
      </Catalog>
      <KafkaGroups />
    </>
  );
}

function Groups({ streams }: { streams: readonly string[] }): JSX.Element {
  const { data, command } = useScope();
  const [page, pager] = usePage("streams", streams, "streams");
  const rates = useMemo(() => new GroupRates(), []);
  const query = useQuery(async () => {
    const view = await data();
    // Tolerate individual failures, so that a stream without a leader does not hide the others.
    const answers = await Promise.allSettled(page.map((name) => countedGroupsOf(view, name)));
    const groups = answers.flatMap((answer) => answer.status === "fulfilled" ? answer.value : []);
    return {
      rows: rates.of(groups, performance.now()),
      failure: answers.find((answer) => answer.status === "rejected")?.reason as Error | undefined,
    };
  }, [page.join("/")]);
  const empty = (
    <Empty
      title="No queues on these streams"
      advice="A queue appears with its first job or worker."
      command={command("job", "create", page[0]!, "{}")}
    />
  );
  return (
    <>
      <Loaded query={query}>
        {({ rows, failure }) => (
          <>
            {failure && <Problem error={failure} />}
            <GroupTable rows={rows} empty={!failure && empty} />
          </>
        )}
      </Loaded>
      {pager}
    </>
  );
}
