// Placeholders for loading, empty and failed views, each with advice for the user.

import type { ComponentChildren, JSX } from "preact";
import { diagnose } from "./diagnosis.ts";
import type { Query } from "./query.ts";

/** A sentence whose parts in backticks are code. */
export function Prose({ text }: { text: string }): JSX.Element {
  return (
    <p>{text.split("`").map((part, at) => at % 2 === 1 ? <code key={at}>{part}</code> : part)}</p>
  );
}

/** Placeholder shown until the first response arrives. */
export function Loading(): JSX.Element {
  return (
    <div class="empty" aria-busy="true">
      <p>Loading…</p>
    </div>
  );
}

/** Placeholder for a view without data. */
export function Empty(
  { title, advice, command }: { title: string; advice: string; command?: string },
): JSX.Element {
  return (
    <div class="empty">
      <strong>{title}</strong>
      <Prose text={advice} />
      {command !== undefined && <code class="command">{command}</code>}
    </div>
  );
}

/** An error with the server's message and advice. */
export function Problem({ error }: { error: Error }): JSX.Element {
  const { kind, title, advice } = diagnose(error);
  const isExpected = kind === "forbidden" || kind === "unsupported";
  return (
    <div class={`problem ${isExpected ? "warn" : "bad"}`} role="alert">
      <strong>{title}</strong>
      <Prose text={error.message} />
      {advice !== undefined && <p>{advice}</p>}
    </div>
  );
}

/** Renders a query's data, below its error message if it has one. */
export function Loaded<Data>(
  { query: { data, error }, children }: {
    query: Query<Data>;
    children: (data: Data) => ComponentChildren;
  },
): JSX.Element {
  return (
    <>
      {error !== undefined && <Problem error={error} />}
      {data !== undefined ? children(data) : error === undefined && <Loading />}
    </>
  );
}
