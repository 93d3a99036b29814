// Actions on jobs: add, retry, rerun, promote, cancel, and send a value.

import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { Action, type Field, flag, refuseInput } from "../ui/action.tsx";
import { isJson, plural } from "../ui/format.ts";
import { FinalRunsWarning, FinalRunWarning, RunNowEffect } from "./job_effects.tsx";
import { type Job, nameOf, type Queue, refOf } from "./queue.ts";

/** Batch size for discarding dead jobs. */
const DISCARD_BATCH = 64;

const ENCODING: Field = { label: "Encoding", kind: ["JSON", "raw text"], initial: "JSON" };

function bytesOf(data: string, encoding: string): Uint8Array {
  if (encoding === "JSON" && !isJson(data, false)) {
    refuseInput('The data is not JSON. Write it like `{"to":"ada"}`, or choose raw text.');
  }
  return new TextEncoder().encode(data);
}

export function AddJob({ queue, onDone }: { queue: Queue; onDone: () => void }): JSX.Element {
  const number = (text: string) => text === "" ? undefined : Number(text);
  return (
    <Action
      label="Add job"
      title={`Add a job to ${queue.name}`}
      needs={queue.needs.add}
      tone="primary"
      fields={{
        data: { label: "Data", kind: "lines", initial: "{}" },
        encoding: ENCODING,
        name: { label: "Name", isOptional: true },
        id: { label: "ID", isOptional: true, hint: "Nothing is added if it is taken." },
        key: { label: "Key", isOptional: true, hint: "Jobs with one key go to one shard." },
        delay: { label: "Delay in milliseconds", kind: "whole", isOptional: true },
        expiry: { label: "Expiry in milliseconds", kind: "count", isOptional: true },
        priority: {
          label: "Priority",
          kind: "integer",
          isOptional: true,
          hint: "Higher runs first. The default is 0; with a key, use 0 to 7.",
        },
        attempts: { label: "Attempts", kind: "count", isOptional: true },
      }}
      command={({ data, encoding, name, id, key, delay, expiry, priority, attempts }) =>
        queue.command(
          ...["job", "create", data] as const,
          { raw: encoding !== "JSON" },
          ...Object.entries({ "job-name": name, id, key, "delay-ms": delay, priority, attempts })
            .map(([option, value]) => flag(option, value)),
          flag("expires-in-ms", expiry),
        )}
      run={async ({ data, encoding, name, id, key, delay, expiry, priority, attempts }) => {
        const job = await (await queue.handle()).add(bytesOf(data, encoding), {
          name: name || undefined,
          id: id || undefined,
          key: key || undefined,
          delayMs: number(delay),
          priority: number(priority),
          attempts: number(attempts),
          expiresInMs: number(expiry),
        });
        return job.duplicate ? `Nothing was added: the ID ${job.id} is taken` : `Added ${job.id}`;
      }}
      onDone={onDone}
    />
  );
}

/** Sends a value to a job. `name` is that of the wait, if the job is at one. */
export function SendValue(
  { queue, job, name, onDone }: { queue: Queue; job: Job; name?: string; onDone: () => void },
): JSX.Element {
  return (
    <Action
      label="Send value"
      title={`Send a value to ${nameOf(job)}`}
      needs={queue.needs.add}
      {...name !== undefined && { tone: "primary" }}
      effect="The job's wait of this name returns it, now or later. It cannot be changed."
      fields={{
        name: { label: "Name", initial: name ?? null },
        data: { label: "Data", kind: "lines" },
        encoding: ENCODING,
      }}
      command={({ name, data, encoding }) =>
        queue.command(
          "job",
          "send",
          refOf(job),
          name,
          data,
          { raw: encoding !== "JSON" },
        )}
      run={async ({ name, data, encoding }) => {
        const outcome = await (await queue.handle()).job(refOf(job)).send(
          name,
          bytesOf(data, encoding),
        );
        return {
          stored: `Stored the value ${name}`,
          duplicate: `Duplicate: ${name} already has a value, which stands`,
          late: `Late: the wait ${name} has timed out, or the job has finished`,
        }[outcome];
      }}
      onDone={onDone}
    />
  );
}

/** Retries a dead job, which first forgets the calls with these names. */
export function Rerun(
  { queue, job, names, onDone }: { queue: Queue; job: Job; names: string[]; onDone: () => void },
): JSX.Element {
  const id = nameOf(job);
  const ref = refOf(job);
  return (
    <Action
      label="Rerun from here"
      needs={queue.needs.manage}
      title={`Rerun ${id} from ${names[0]}?`}
      effect={
        <>
          These run again, even if they have succeeded: {names.join(", ")}. Nothing is undone.{" "}
          <FinalRunWarning queue={queue} job={job} />
        </>
      }
      command={() => queue.command("job", "retry", ref, ...names.map((n) => flag("rerun", n)))}
      run={async () =>
        await (await queue.handle()).job(ref).retry({ rerun: names })
          ? `Retried ${id}`
          : `Nothing was changed: ${id} is no longer dead`}
      onDone={onDone}
    />
  );
}

/** The actions that a job's state allows. */
export function JobActions(
  { queue, job, onDone }: { queue: Queue; job: Job; onDone: () => void },
): JSX.Element {
  const id = nameOf(job);
  const ref = refOf(job);
  const { state } = job;
  const change = async (
    verb: "retry" | "promote" | "cancel",
    done: string,
    options = {},
  ): Promise<string> =>
    await (await queue.handle()).job(ref)[verb](options)
      ? `${done} ${id}`
      : `Nothing was changed: ${id} is no longer ${state}`;
  const promote = async (): Promise<string> => {
    const outcome = await change("promote", "Promoted");
    const waitsFor = (await (await queue.handle()).job(ref).info())?.waitsFor;
    return waitsFor === undefined ? outcome : `${id} still waits for the job ${waitsFor}`;
  };
  return (
    <>
      {state === "dead" && (
        <Action
          label="Retry"
          needs={queue.needs.manage}
          title={`Retry ${id}?`}
          effect={
            <>
              It gets all its attempts again. <FinalRunWarning queue={queue} job={job} />
            </>
          }
          command={() => queue.command("job", "retry", ref)}
          run={() => change("retry", "Retried")}
          onDone={onDone}
        />
      )}
      {(state === "delayed" || state === "retrying") && (
        <Action
          label="Run now"
          needs={queue.needs.change}
          title={`Run ${id} now?`}
          effect={<RunNowEffect queue={queue} job={job} />}
          command={() => queue.command("job", "promote", ref)}
          run={promote}
          onDone={onDone}
        />
      )}
      {state === "active" && (
        <Action
          label="Cancel"
          needs={queue.needs.change}
          title={`Cancel ${id} while it runs?`}
          tone="danger"
          effect="Its handler's signal fires, and its children are cancelled. Nothing is undone."
          command={() => queue.command("job", "cancel", ref, { force: true })}
          run={() => change("cancel", "Cancelled", { force: true })}
          onDone={onDone}
        />
      )}
      {["waiting", "delayed", "retrying", "parked", "dead"].includes(state) && (
        <Action
          label="Discard"
          needs={queue.needs.change}
          title={`Discard ${id}?`}
          tone="danger"
          effect="It is cancelled, with any children, and will never run."
          command={() => queue.command("job", "cancel", ref)}
          run={() => change("cancel", "Discarded")}
          onDone={onDone}
        />
      )}
    </>
  );
}

/** Retries or discards all dead jobs. */
export function DeadActions({ queue, onDone }: { queue: Queue; onDone: () => void }): JSX.Element {
  const { command } = useScope();
  const discardAll = async (): Promise<string> => {
    const group = await queue.groupHandle();
    const dead = await group.deadLetters();
    for (let at = 0; at < dead.length; at += DISCARD_BATCH) {
      await Promise.all(dead.slice(at, at + DISCARD_BATCH).map((job) => group.discard(job)));
    }
    return `Discarded ${plural(dead.length, "job")}`;
  };
  return (
    <>
      <Action
        label="Retry all"
        needs={queue.needs.manage}
        title="Retry all dead jobs?"
        effect={
          <>
            Each gets all its attempts again. <FinalRunsWarning queue={queue} />
          </>
        }
        command={() => queue.command("job", "retry", { all: true })}
        run={async () => `Retried ${plural(await (await queue.handle()).retryDead(), "job")}`}
        onDone={onDone}
      />
      <Action
        label="Discard all"
        needs={queue.needs.manage}
        title="Discard all dead jobs?"
        tone="danger"
        effect="They will never run. The command discards one job, and is repeated for each."
        command={() =>
          command(
            "group",
            "dead-letters",
            "delete",
            queue.name,
            queue.group,
            "SHARD:OFFSET",
            { yes: true },
          )}
        run={discardAll}
        onDone={onDone}
      />
    </>
  );
}
