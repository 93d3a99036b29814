// Generates the tables of requests in docs/limits.md from the limits that the servers enforce.

import {
  MAX_HEADERS,
  MAX_LIST_LENGTH,
  MAX_REQUEST_VALUES,
  MAX_TEXT_LENGTH,
  MEMBER_LIMITS,
} from "@felix/wire/internal";
import { MAX_ITEMS, MAX_STRING_LENGTH } from "@felix/service/internal";
import { MAX_RECORD_BYTES } from "@felix/wire";
import { assertEquals } from "@std/assert";
import { bodyMembers, type Member } from "./request_members.ts";
import {
  MAX_REQUEST_ELEMENTS,
  MAX_STRING_BYTES,
  openApiDocument,
  TestApi,
} from "./request_tables.ts";

type Row = readonly [what: string, limit: string];

const count = (number: number) => number.toLocaleString("en-US");
const characters = (number: number) => `${count(number)} characters`;
const sizeOf = (kind: string, max: number) => kind === "text" ? characters(max) : count(max);

function table(rows: readonly Row[]): string {
  return [["What", "Limit"], ["---", "---"], ...rows].map((row) => `| ${row.join(" | ")} |`)
    .join("\n");
}

/** The defaults of a JSON body, and the members that differ, grouped by their limit. */
function bodyRows(members: Member[]): Row[] {
  const stated = members.filter(({ isDefault }) => !isDefault)
    .sort((a, b) => b.kind.localeCompare(a.kind) || a.max! - b.max!);
  const nameOf = ({ path, kind }: Member): string => {
    const name = path.split(".").at(-1)!;
    const plain = name.replace(/\[\]|{}/g, "");
    if (plain === "") return "records or jobs of an array";
    if (kind !== "text") return `items of \`${plain}\``;
    return plain !== name ? `each of \`${plain}\`` : `\`${plain}\``;
  };
  const groups = Map.groupBy(stated, ({ kind, max }) => sizeOf(kind, max!));
  return [
    ["A string, unless it is listed below", characters(MAX_STRING_LENGTH)],
    ["Items of an array or a map, unless it is listed below", count(MAX_ITEMS)],
    ...[...groups].map(([limit, all]): Row => [[...new Set(all.map(nameOf))].join(", "), limit]),
  ];
}

Deno.test("docs/limits.md has the current limits of requests", async () => {
  const controlPlane = (await (await TestApi.open()).ask("GET /v1/openapi.json", null)).body;
  const tables: Record<string, Row[]> = {
    "Records and requests": [
      ["A record with its key and headers, or a cache's value", `${count(MAX_RECORD_BYTES)} bytes`],
      ["Headers of a record, including those that the client adds", count(MAX_HEADERS)],
      ["A routing key", `${count(MAX_TEXT_LENGTH)} bytes`],
      ...MEMBER_LIMITS.map(({ what, kind, max }): Row => [what, sizeOf(kind, max)]),
      ["Any other name or text", characters(MAX_TEXT_LENGTH)],
      ["Any other list, such as the jobs of one request", count(MAX_LIST_LENGTH)],
      ["JSON values of one request", count(MAX_REQUEST_VALUES)],
    ],
    "HTTP API": bodyRows(bodyMembers(openApiDocument("1"))),
    "Control plane": bodyRows(bodyMembers(controlPlane)),
    "Kafka": [
      ["A string", `${count(MAX_STRING_BYTES)} bytes`],
      ["Elements of all arrays of a request", count(MAX_REQUEST_ELEMENTS)],
      ["Headers of a record", count(MAX_HEADERS - 1)],
    ],
  };
  const path = new URL("../../docs/limits.md", import.meta.url);
  const sections = Deno.readTextFileSync(path).split(/^(?=## )/m);
  const current = sections.map((section) => {
    const rows = tables[section.slice("## ".length, section.indexOf("\n"))];
    return rows ? section.replace(/^\|.*(\n\|.*)+/m, () => table(rows)) : section;
  }).join("");
  if (Deno.env.get("FELIX_REGENERATE_DOCS") === "1") Deno.writeTextFileSync(path, current);
  assertEquals(Deno.readTextFileSync(path), current, "stale: run deno task docs");
});
