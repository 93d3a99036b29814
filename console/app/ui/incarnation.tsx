// The contents of a stream or cache that may be deleted while its page is open. Rule: the page
// never shows the data of a deleted one, and never mixes it with that of its successor.

import { type ComponentChildren, Fragment, type JSX } from "preact";
import { useRef } from "preact/hooks";
import type { Query } from "./query.ts";
import { Empty } from "./states.tsx";

/** Shows `children` while the resource of `query` exists, and resets them if it is recreated. */
export function Incarnation({ noun, query: { data, error }, children }: {
  noun: "stream" | "cache";
  query: Query<{ readonly incarnation?: bigint }>;
  children: ComponentChildren;
}): JSX.Element {
  const first = useRef<bigint>(undefined);
  first.current ??= data?.incarnation;
  if (data !== undefined && (error as { code?: unknown })?.code === "not_found") {
    return <Empty title={`This ${noun} was deleted`} advice="Create it again, or open another." />;
  }
  const isRecreated = data?.incarnation !== first.current;
  return (
    <Fragment key={isRecreated ? `${data?.incarnation}` : "first"}>
      {isRecreated && (
        <p class="problem warn" role="alert">
          This {noun} was deleted and created again. The page shows the new {noun}.
        </p>
      )}
      {children}
    </Fragment>
  );
}
