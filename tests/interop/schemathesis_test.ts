// Schemathesis, an independent tool, sends requests that it derives from the OpenAPI document, and
// checks the responses against it. `FELIX_TEST_EXAMPLES` sets the requests for each operation.

import { assert, assertEquals } from "@std/assert";
import { startBroker } from "../http/api.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const PACKAGE = "schemathesis==4.32.5";
const CHECKS = [
  "not_a_server_error",
  "status_code_conformance",
  "content_type_conformance",
  "response_headers_conformance",
  "response_schema_conformance",
  "negative_data_rejection",
  "unsupported_method",
  "ignored_auth",
];

/**
 * Schemathesis hooks that substitute existing names and short waits, so that generated requests get
 * past validation.
 */
const HOOKS = `
import schemathesis

NAMES = {"queue": "mail", "stream": "wide", "cache": "sessions", "receipt": "WzAsMCwxXQ"}

@schemathesis.hook
def before_call(context, case, kwargs):
    path, query = case.path_parameters or {}, case.query or {}
    for name, value in NAMES.items():
        if name in path and len(str(path[name])) % 50:
            path[name] = value
    if isinstance(query.get("namespace"), str) and query["namespace"]:
        query["namespace"] = "default"
    if case.path.endswith("/claims"):
        if not isinstance(case.body, (dict, list, str, int, float, type(None))):
            case.body, case.media_type = {}, "application/json"
        if isinstance(case.body, dict):
            case.body.setdefault("waitMs", 0)
    # The document says only in words that a job or record has exactly one payload.
    if isinstance(case.body, list) and case.meta.generation.mode.is_positive:
        for item in case.body:
            given = [name for name in ("data", "text", "base64") if name in item]
            for name in given[1:]:
                del item[name]
            if not given:
                item["data"] = 1
    for part in (query, case.body):
        wait = part.get("waitMs") if isinstance(part, dict) else None
        if type(wait) in (int, float) and 0 < wait <= 55000:
            part["waitMs"] = 1
`;

Deno.test("schemathesis finds no server error and no deviation from the OpenAPI spec", async () => {
  await using folder = await temporaryFolder();
  const run = async (command: string, ...args: string[]) => {
    const env = { SCHEMATHESIS_HOOKS: `${folder.path}/hooks.py` };
    const { success, stdout, stderr } = await new Deno.Command(command, {
      args,
      env,
      cwd: folder.path,
    }).output();
    assert(success, new TextDecoder().decode(stdout) + new TextDecoder().decode(stderr));
  };
  await run("python3", "-m", "venv", "venv");
  await run(`${folder.path}/venv/bin/pip`, "install", "--quiet", PACKAGE);
  await Deno.writeTextFile(`${folder.path}/hooks.py`, HOOKS);
  await using broker = await startBroker({ launcher: true });
  await run(
    `${folder.path}/venv/bin/schemathesis`,
    ...["run", `http://${broker.broker}/v1/openapi.json`, "--checks", CHECKS.join()],
    ...["--header", `Authorization: Bearer ${broker.token}`, "--phases", "fuzzing"],
    ...[
      "--max-examples",
      Deno.env.get("FELIX_TEST_EXAMPLES") ?? "25",
      "--generation-deterministic",
    ],
    // Exclude the server-sent events operation, whose response never ends.
    ...["--exclude-operation-id", "followRecords"],
  );
  assertEquals(await broker.metric("felix_http_responses_total", "500"), 0);
  assert(await broker.metric("felix_http_responses_total", "201") > 0);
});
