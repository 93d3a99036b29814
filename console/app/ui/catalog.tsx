// The list of a namespace's streams or caches, with its filter. Listing needs a manage permission,
// so the filter also opens a name that the list does not show.

import type { ComponentChildren, JSX } from "preact";
import { setParameters } from "../route.ts";
import { useScope } from "../scope.ts";
import { refuseInput } from "./action.tsx";
import { includes, plural } from "./format.ts";
import { Card } from "./layout.tsx";
import type { Query } from "./query.ts";
import { Empty, Loaded } from "./states.tsx";

/** How often a list is loaded again. */
export const CATALOG_REFRESH_MS = 15_000;

/**
 * Creates a stream or cache, and resolves to the message that reports it. The API also accepts the
 * creation of one that exists with the same settings, so this looks for the name first.
 * @throws {InvalidArgumentError} the name exists
 */
export async function createNew<Spec extends { readonly name: string }>(
  catalog: { get(name: string): Promise<unknown>; create(spec: Spec): Promise<unknown> },
  spec: NoInfer<Spec>,
): Promise<string> {
  const { name } = spec;
  const lookup = await catalog.get(name).then(() => "found", ({ code }) => code);
  if (lookup === "found") refuseInput(`${name} already exists. Open it, or choose another name.`);
  await catalog.create(spec);
  // A user may have the permission to create a name, and none to look it up.
  return lookup === "not_found" ? `Created ${name}` : `Created ${name}, unless it existed`;
}

/** Calls `children` with the entries that match the filter, if there are any. */
export function Catalog<Entry extends { readonly name: string }>(props: {
  noun: string;
  /** The list's title; by default the number of entries. */
  title?: string;
  query: Query<readonly Entry[]>;
  link: (name: string) => string;
  empty: ComponentChildren;
  children: (entries: readonly Entry[]) => ComponentChildren;
}): JSX.Element {
  const { noun, query, link, empty, children } = props;
  const typed = useScope().parameters.get("name") ?? "";
  const filter = typed.trim();
  const open = (event: Event): void => {
    event.preventDefault();
    location.hash = link(filter);
  };
  const tools = (
    <form class="row" onSubmit={open}>
      <input
        type="search"
        aria-label="Name"
        placeholder="Filter or open by name"
        value={typed}
        onInput={({ currentTarget }) => setParameters({ name: currentTarget.value })}
      />
      <button type="submit" disabled={filter === ""}>Open</button>
    </form>
  );
  const title = props.title ?? (query.data ? plural(query.data.length, noun) : `All ${noun}s`);
  return (
    <Card title={title} tools={tools}>
      <Loaded query={query}>
        {(all) => {
          const entries = all.filter(({ name }) => includes(name, filter));
          if (entries.length > 0) return children(entries);
          return all.length === 0
            ? empty
            : <Empty title="No name matches" advice="Change the filter." />;
        }}
      </Loaded>
      {query.error && !query.data && (
        <p class="note muted">You can still open a {noun} by its name.</p>
      )}
    </Card>
  );
}
