// The banner that the development launcher prints once the broker serves: addresses and examples.

import { kafkaSnippet } from "./kafka.ts";
import { NAMESPACE, TENANT } from "./state.ts";
import type { DevelopmentState } from "./state.ts";

/** The fields that a running broker writes to `dev.json`. */
export interface RunningBrokerInfo {
  /** Client address as `host:port`. */
  readonly broker: string;
  /** Address for QUIC clients that offer ALPN. */
  readonly alpnBroker?: string;
  /** URL for browsers on this machine. */
  readonly webSocket?: string;
  /** Address for Kafka clients. */
  readonly kafka?: string;
  /** Base URL of metrics and probes. */
  readonly metrics: string;
  readonly pid: number;
}

type ShownState = Pick<
  DevelopmentState,
  "streams" | "caches" | "dataDirectory" | "caFile" | "tokenFile" | "devFile"
>;

const FROM_CHECKOUT = "deno task felix";

/** The command that runs the CLI here; the npm launcher supplies it in `NPM_FELIX_COMMAND`. */
export function felixCommand(): string {
  if (import.meta.url.endsWith(".ts")) return FROM_CHECKOUT;
  return Deno.env.get("NPM_FELIX_COMMAND") ?? "felix";
}

/** The line printed after the console's one-time link has been used. */
export function nextLinkLine(link: string): string {
  return `A browser signed in to the console. For another one: ${link}\n`;
}

/** The banner text. `consoleLink` is a one-time sign-in link. */
export function greeting(
  running: RunningBrokerInfo,
  state: ShownState,
  consoleLink: string,
  felix: string = FROM_CHECKOUT,
): string {
  const stream = state.streams[0] ?? "events";
  const { dataDirectory } = state;
  const { alpnBroker, webSocket, kafka } = running;
  const browsers = webSocket === undefined ? "" : `  browsers  ${webSocket}\n`;
  const elsewhere = alpnBroker === undefined ? "" : `  ALPN port ${alpnBroker}\n`;
  const topics = kafka === undefined ? "" : `  Kafka     ${kafka}\n`;
  const storage = dataDirectory === null ? "data in memory" : `data in ${dataDirectory}`;
  return `
Felix broker for development, ${storage}

  console   ${consoleLink}
  broker    ${running.broker}
${elsewhere}${browsers}${topics}  metrics   ${running.metrics}/metrics
  CA file   ${state.caFile}
  token     ${state.tokenFile}
  tenant    ${TENANT}, namespace ${NAMESPACE}
  streams   ${state.streams.join(", ")}
  caches    ${state.caches.join(", ")}
  dev file  ${state.devFile}

Publish and receive, from a second terminal in this folder:

  ${felix} pub ${stream} hello
  ${felix} sub ${stream} --from earliest
  ${felix} stream create orders

${
    webSocket === undefined
      ? ""
      : curlSnippet(running, state, stream)
  }or from Python (pip install felix-client):

${pythonSnippet(running, state, stream)}
${kafkaSnippet(kafka)}Stop with Ctrl-C.

`;
}

function curlSnippet(
  { broker }: RunningBrokerInfo,
  state: ShownState,
  stream: string,
): string {
  return `or over HTTP:

  curl -H "Authorization: Bearer $(cat '${state.tokenFile}')" \\
    http://${broker}/v1/streams/${stream}/records -d '{"text":"hello"}'

`;
}

function pythonSnippet(
  running: RunningBrokerInfo,
  state: ShownState,
  stream: string,
): string {
  return `  python3 - <<'EOF'
  import felix
  token = open("${state.tokenFile}").read().strip()
  with felix.Client("${running.broker}", tenant_id="${TENANT}", token=token,
                    ca_file="${state.caFile}") as client:
      with client.subscribe("${TENANT}", "${NAMESPACE}", "${stream}") as events:
          client.publish("${TENANT}", "${NAMESPACE}", "${stream}", b"hello")
          print(next(events).payload)
  EOF

`;
}
