// The children of one `children` call, counted and filtered by state. Rule: a refresh does bounded
// work, and only the children on the current page are fetched whole.

import type { JobCall, JobHandle } from "@felix/client";
import type { Census, ChildState, ParentJob } from "@felix/client/internal";
import type { JSX } from "preact";
import { useMemo, useRef } from "preact/hooks";
import { setParameters } from "../route.ts";
import { useScope } from "../scope.ts";
import { count } from "../ui/format.ts";
import { Badge, Card } from "../ui/layout.tsx";
import { Payload } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded, Problem } from "../ui/states.tsx";
import { Table, usePage } from "../ui/table.tsx";
import { isFinal, type Queue, queueIn, TONES } from "./queue.ts";

type Call = JobCall & { kind: "children" };

/** The pause between the rounds of a census, until it has reached every child and afterwards. */
const ROUND_MS = { first: 100, later: 5000 };
const LABELS: Partial<Record<ChildState, string>> = {
  unknown: "not stored",
  unchecked: "not counted yet",
};

/** The last known state of each child. Once the call has its results, all are completed. */
function useStates(queue: Queue, parent: string, call: Call) {
  const census = useRef<Census | null>(null);
  const load = async (): Promise<readonly ChildState[]> => {
    if (call.done) return Array(call.count).fill("completed");
    const job = (await queue.handle()).job(parent) as JobHandle & ParentJob;
    census.current ??= await job.census(call.name);
    return await census.current?.round() ?? [];
  };
  const pauseMs = (states: readonly ChildState[]) =>
    states.includes("unchecked") ? ROUND_MS.first : ROUND_MS.later;
  return useQuery(load, [call.done], pauseMs, (states) => states.every(isFinal));
}

/** The children of a call of the job `parent` in `queue`. */
export function Children(
  { queue: parentQueue, parent, call }: { queue: Queue; parent: string; call: Call },
): JSX.Element {
  const queue = queueIn(useScope(), call.queue, call.group, call.namespace);
  const { data: states, error } = useStates(parentQueue, parent, call);
  const stateParameter = `children-${call.name}-state`;
  const filter = useScope().parameters.get(stateParameter) as ChildState | null;
  const all = useMemo(() => Array.from({ length: call.count }, (_, at) => at), [call.count]);
  const byState = useMemo(() => Map.groupBy(states?.keys() ?? [], (at) => states![at]!), [states]);
  const listed = filter === null ? all : byState.get(filter) ?? [];
  const [page, pager, turnTo] = usePage(`children-${call.name}`, listed, "children");
  const children = useQuery(
    async () => {
      const handle = await queue.handle();
      return await Promise.all(
        page.map(async (index) => ({ index, job: await handle.job(call.idPrefix + index).info() })),
      );
    },
    [page.join(), call.idPrefix],
    5000,
    (rows) => rows.every(({ job }) => isFinal(job?.state)),
  );
  const show = (state: ChildState | null, index = 0): void => {
    setParameters({ [stateParameter]: state ?? "" });
    turnTo(index);
  };
  const offered = [...new Set([...byState.keys(), ...filter ? [filter] : []])].sort();
  const tools = (
    <>
      {[...byState.keys()].sort().map((state) => (
        <Badge key={state} tone={TONES[state]}>
          {count(byState.get(state)!.length)} {LABELS[state] ?? state}
        </Badge>
      ))}
      <select
        aria-label={`State of the children of ${call.name}`}
        value={filter ?? ""}
        onChange={({ currentTarget }) => show(currentTarget.value as ChildState || null)}
      >
        <option value="">All states</option>
        {offered.map((state) => <option key={state} value={state}>{LABELS[state] ?? state}
        </option>)}
      </select>
      {pager && (
        <input
          type="number"
          min={0}
          aria-label="Go to child"
          placeholder="Go to child"
          onChange={({ currentTarget }) => show(null, Number(currentTarget.value))}
        />
      )}
    </>
  );
  const link = (index: number) => queue.link("job", call.idPrefix + index);
  return (
    <Card title={`Children of ${call.name}`} tools={tools}>
      {error && !children.error && <Problem error={error} />}
      <Loaded query={children}>
        {(rows) => (
          <Table
            label={`Children of ${call.name}`}
            rows={rows}
            rowKey={({ index }) => index}
            empty={<Empty title="Nothing matches" advice="Choose another state." />}
            columns={[
              ["Child", ({ index }) => <a href={link(index)}>#{index}</a>],
              [
                "State",
                ({ job }) =>
                  job ? <Badge tone={TONES[job.state]}>{job.state}</Badge> : "not stored",
              ],
              ["Data", ({ job }) => <Payload bytes={job?.data} />, "wide"],
              [
                "Result or error",
                ({ job }) =>
                  job?.error
                    ? <div class="clamped">{job.error}</div>
                    : <Payload bytes={job?.result} />,
                "wide",
              ],
              ["Attempts", ({ job }) => job?.attempts ?? "–", "number"],
            ]}
          />
        )}
      </Loaded>
      {pager}
    </Card>
  );
}
