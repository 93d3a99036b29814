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

/** Names that exist and short waits, so that requests get past the first refusal. */
const HOOKS = `
import schemathesis

@schemathesis.hook
def before_call(context, case, kwargs):
    for name, value in {"queue": "mail", "stream": "wide", "cache": "sessions"}.items():
        if name in (case.path_parameters or {}) and len(str(case.path_parameters[name])) % 50:
            case.path_parameters[name] = value
    if isinstance(case.query, dict) and isinstance(case.query.get("namespace"), str) and case.query["namespace"]:
        case.query["namespace"] = "default"
    for part in (case.query, case.body):
        if case.path.endswith("/claims") and part is case.body and isinstance(part, dict):
            part.setdefault("waitMs", 0)
        if isinstance(part, dict) and type(part.get("waitMs")) is int and 0 < part["waitMs"] <= 55000:
            part["waitMs"] = 1
    if case.path.endswith("/claims") and not isinstance(case.body, (dict, list, str, int, float, type(None))):
        case.body, case.media_type = {"waitMs": 0}, "application/json"
`;

Deno.test("schemathesis finds no server error and no mismatch", async () => {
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
  await using broker = await startBroker();
  await run(
    `${folder.path}/venv/bin/schemathesis`,
    ...["run", `http://${broker.broker}/v1/openapi.json`, "--checks", CHECKS.join()],
    ...["--header", `Authorization: Bearer ${broker.token}`, "--phases", "fuzzing"],
    ...[
      "--max-examples",
      Deno.env.get("FELIX_TEST_EXAMPLES") ?? "25",
      "--generation-deterministic",
    ],
    // Its response never ends.
    ...["--exclude-operation-id", "followRecords"],
  );
  assertEquals(await broker.metric("felix_http_responses_total", "500"), 0);
  assert(await broker.metric("felix_http_responses_total", "201") > 0);
});
