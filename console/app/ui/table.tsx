// Tables, and pages of long ones. Rule: only one page of rows is ever in the document.

import type { ComponentChildren, JSX } from "preact";
import { pageIn, pageText, setParameters } from "../route.ts";
import { useScope } from "../scope.ts";
import { count, includes } from "./format.ts";
import { PAGE_ROWS } from "./page_size.ts";
import { Empty } from "./states.tsx";

/**
 * A table column: its title, a function that renders its cell, and its layout (`wide` takes the
 * free space, `text` wraps, `remark` is a wide last column that a phone shows below its row, and
 * `actions` stays in view while the table scrolls).
 */
export type Column<Row> = readonly [
  title: string,
  cell: (row: Row) => ComponentChildren,
  layout?: "number" | "wide" | "text" | "remark" | "actions",
];

export interface TableProps<Row> {
  /** The table's name for screen readers. */
  readonly label: string;
  readonly rows: readonly Row[];
  /** Identifies a row, so that the focus stays with it when the rows change. */
  readonly rowKey: (row: Row) => string | number;
  readonly columns: readonly Column<Row>[];
  /** Shown if there are no rows. */
  readonly empty?: ComponentChildren;
}

/** A table that shows all rows at once. */
export function Table<Row>({ label, rows, rowKey, columns, empty }: TableProps<Row>): JSX.Element {
  if (rows.length === 0) return <>{empty}</>;
  return (
    <div class="scroll" role="group" aria-label={label} tabIndex={0}>
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map(([title, , layout]) => (
              <th key={title} scope="col" class={layout}>
                {layout === "actions" ? <span class="unseen">{title}</span> : title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={rowKey(row)}>
              {columns.map(([title, cell, layout]) => (
                <td key={title} class={layout}>
                  {layout === "actions" ? <div class="row">{cell(row)}</div> : cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** A paginated table. With `textOf`, the user can filter the rows by that text. */
export function PagedTable<Row>(
  { textOf, ...props }: TableProps<Row> & { textOf?: (row: Row) => string },
): JSX.Element {
  const list = props.label.toLowerCase().replaceAll(" ", "-");
  const filter = useScope().parameters.get(`${list}-filter`) ?? "";
  const setFilter = (text: string) =>
    setParameters({ [`${list}-filter`]: text, [`${list}-page`]: "" });
  const matching = props.rows.filter((row) => includes(textOf?.(row) ?? "", filter));
  const [rows, pager] = usePage(list, matching);
  const hasRows = props.rows.length > 0;
  return (
    <>
      {textOf && hasRows && (
        <div class="toolbar">
          <input
            type="search"
            aria-label={`Filter ${props.label.toLowerCase()}`}
            placeholder="Filter"
            value={filter}
            onInput={({ currentTarget }) => setFilter(currentTarget.value)}
          />
        </div>
      )}
      <Table
        {...props}
        rows={rows}
        empty={hasRows
          ? <Empty title="Nothing matches" advice="Change the filter." />
          : props.empty}
      />
      {pager}
    </>
  );
}

/**
 * Paginates `all`. Returns the current page, the pagination control, and a function that turns to
 * the page containing a given index. The page's number is the URL's parameter `LIST-page`.
 */
export function usePage<Row>(
  list: string,
  all: readonly Row[],
  noun = "",
  pageRows = PAGE_ROWS,
): [readonly Row[], ComponentChildren, (index: number) => void] {
  const wanted = pageIn(useScope().parameters, `${list}-page`);
  const setPage = (index: number) => setParameters({ [`${list}-page`]: pageText(index) });
  const last = Math.max(0, Math.ceil(all.length / pageRows) - 1);
  const page = Math.min(wanted, last);
  const first = page * pageRows;
  const rows = all.slice(first, first + pageRows);
  const pager = last > 0 && (
    <Pager
      text={`${count(first + 1)}–${count(first + rows.length)} of ${count(all.length)} ${noun}`}
      previous={page > 0 && (() => setPage(page - 1))}
      next={page < last && (() => setPage(page + 1))}
    />
  );
  return [rows, pager, (index) => setPage(Math.max(0, Math.floor(index / pageRows)))];
}

/** Buttons that turn pages; `false` disables one. */
export function Pager({ text, previous, next, labels = ["Previous", "Next"] }: {
  text: string;
  previous: (() => void) | false;
  next: (() => void) | false;
  labels?: readonly [string, string];
}): JSX.Element {
  return (
    <footer>
      <span class="muted">{text}</span>
      {[previous, next].map((turn, at) => (
        <button
          key={at}
          type="button"
          disabled={!turn}
          onClick={() => turn && turn()}
        >
          {labels[at]}
        </button>
      ))}
    </footer>
  );
}
