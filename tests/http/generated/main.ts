// Generates a Python and a Go client from the OpenAPI document, and runs a program with each.
// Rule: a program prints each request that succeeded, and must have called every operation.

import { assertEquals } from "@std/assert";
import { installedPeer } from "../../support/install.ts";
import { startServer } from "../server.ts";

const PYTHON_GENERATOR = "0.29.1";
const GO_GENERATOR = "v2.9.0";
const GO_RUNTIME = "v1.11.1";
const HERE = import.meta.dirname!;

/** For each language, the script that generates its client and runs its program. */
const SCRIPTS: Record<string, () => Promise<string>> = {
  async python() {
    const tools = await installedPeer(
      `openapi/python-${PYTHON_GENERATOR}`,
      `python3 -m venv .
       bin/python -m pip install --quiet openapi-python-client==${PYTHON_GENERATOR}`,
    );
    return `PATH='${tools}/bin':$PATH openapi-python-client generate --path openapi.json \
        --meta none --output-path client --fail-on-warning >&2
      cp '${HERE}/every_route.py' .; '${tools}/bin/python' every_route.py`;
  },
  async go() {
    const tools = await installedPeer(
      `openapi/go-${GO_GENERATOR}-${GO_RUNTIME}`,
      `export GOBIN=$PWD
       go install github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen@${GO_GENERATOR}
       go mod init program; go get github.com/oapi-codegen/runtime@${GO_RUNTIME}`,
    );
    return `'${tools}/oapi-codegen' -generate types,client -package main -o felix.go openapi.json
      cp '${tools}'/go.{mod,sum} '${HERE}/every_route.go' .; go run felix.go every_route.go`;
  },
};

for (const [language, script] of Object.entries(SCRIPTS)) {
  Deno.test(`a generated ${language} client calls every operation`, async () => {
    const commands = await script();
    await using server = await startServer();
    const { machines, url, basic, api } = server;
    await machines.felix("cache create sessions");
    const { text, json: { paths } } = await api("GET openapi.json");
    await Deno.writeTextFile(`${machines.folder}/openapi.json`, text);
    const printed = await machines.shell.type(
      `export API_URL=${url} API_BASIC=${basic} SSL_CERT_FILE=prod/admin/ca.pem\n${commands}`,
    );
    const operations = Object.keys(paths).flatMap((path) =>
      Object.keys(paths[path]).map((method) => `${method.toUpperCase()} ${path}`)
    );
    const wasCalled = (operation: string) =>
      new RegExp(`^${operation.replace(/\{\w+\}/g, "[^/\\n]+")}$`, "m").test(printed);
    assertEquals(operations.filter((operation) => !wasCalled(operation)), []);
  });
}
