// Checks the API contract on any store (spec/controlplane.md §17). Each route is called without a
// token, with the wrong audience, with the wrong permission, on a missing resource, and correctly.

import { assert, assertEquals } from "@std/assert";
import { providerKey, ProviderLab, providerToken } from "../../auth/testing/provider_lab.ts";
import type { MetadataStore } from "../../store/metadata_store.ts";
import { specOf } from "../../state/testing/machine_fixture.ts";
import type { Answer } from "./api_fixture.ts";
import { TestApi } from "./api_fixture.ts";
import { CONSENSUS, NAMES, ROWS } from "./contract_rows_fixture.ts";
import type { ContractRow } from "./contract_rows_fixture.ts";

/** A permission that no route accepts. */
const NOTHING = { ops: "cache.read:cache:ops/none/none", t1: "cache.read:cache:t1/none/none" };

/** Checks the contract on an empty store, which the caller closes. `nowMs` is the store's time. */
export async function checkContract(store: MetadataStore, nowMs: number): Promise<void> {
  const key = await providerKey("k1");
  const api = await TestApi.open(store, new ProviderLab([key]));
  api.nowMs = nowMs;
  await store.write({
    op: "register_node",
    node_id: "n1",
    features: ["jump_hash_routing"],
    spec: specOf("10.0.0.1:5001"),
  });
  const rows = store.consensus === null ? ROWS : [...ROWS, CONSENSUS];
  await checkCoverage(api);
  const answers = new Map<string, Answer>();
  const openToken = await providerToken(key);
  for (const row of rows) answers.set(row.route, await checkRow(api, row, answers, openToken));
  assertEquals(api.failures, []);
}

async function checkRow(
  api: TestApi,
  row: ContractRow,
  answers: ReadonlyMap<string, Answer>,
  openToken: string,
): Promise<Answer> {
  const { route, rights } = row;
  const given = typeof row.names === "function" ? row.names(answers) : row.names;
  const names = { ...NAMES, ...given };
  const body = typeof row.body === "function" ? await row.body(answers, api) : row.body;
  const request = requestOf(row, names);
  if (rights !== null) await checkRefusals(api, row, request, body);
  const token = rights === null ? openToken : await api.token(...rights);
  if (row.missing !== undefined) {
    const { status, body: answer } = await api.ask(
      requestOf(row, { ...names, ...row.missing }),
      token,
      body,
    );
    assertEquals([status, answer?.code], [404, "not_found"], `${route}: missing`);
  }
  const answer = await api.ask(request, token, body);
  assertEquals(answer.status, row.status, `${route}: ${JSON.stringify(answer.body)}`);
  return answer;
}

async function checkRefusals(
  api: TestApi,
  { route, rights }: ContractRow,
  request: string,
  body: unknown,
): Promise<void> {
  const [tenant, ...permissions] = rights!;
  const callers = [
    ["no token", 401, null],
    ["another audience", 401, await api.tokenFor("felix-broker", tenant, ...permissions)],
    ["another right", 403, await api.token(tenant, NOTHING[tenant as keyof typeof NOTHING])],
  ] as const;
  for (const [what, expected, token] of callers) {
    const { status, body: answer } = await api.ask(request, token, body);
    const code = expected === 401 ? "unauthorized" : "forbidden";
    assertEquals([status, answer.code], [expected, code], `${route}: ${what}`);
  }
  // An unauthorized caller must not see validation errors.
  const nonsense = body === undefined ? undefined : "nonsense";
  assertEquals((await api.ask(`${request}?limit=x`, null, nonsense)).status, 401, route);
}

function requestOf({ route, query = "" }: ContractRow, names: Record<string, string>): string {
  return route.replace(/{(\w+)}/g, (_, name) => encodeURIComponent(names[name]!)) + query;
}

/** Checks that the OpenAPI document and the table list the same routes. */
async function checkCoverage(api: TestApi): Promise<void> {
  const { body } = await api.ask("GET /v1/openapi.json", null);
  const described = Object.entries<object>(body.paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`)
  );
  const tested = new Set([...ROWS, CONSENSUS].map(({ route }) => route));
  assertEquals(described.toSorted(), [...tested].toSorted());
  assert(described.length > 50);
}
