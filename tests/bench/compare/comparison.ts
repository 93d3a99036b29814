// The comparisons of `deno task bench compare`, and their Markdown table and plot.

import { formatRate } from "../report.ts";

/** A benchmark workload, and the third-party system that Felix is compared with on it. */
export interface Pairing {
  readonly title: string;
  /** Name of a `deno task bench` row, or of a `deno task bench copies` row if `ours` is set. */
  readonly row: string;
  readonly ours?: "felix" | "felix, one copy";
  readonly peer: string;
  readonly peerTitle: string;
}

const NATS = { peer: "nats", peerTitle: "NATS, JavaScript client" };
const REDIS = { peer: "redis", peerTitle: "Redis, ioredis" };
const KAFKA = "Kafka with fsync";
const ONE = { ours: "felix, one copy", peer: "kafka, one copy", peerTitle: KAFKA } as const;
const THREE = { ours: "felix", peer: "kafka, synced", peerTitle: KAFKA } as const;
const GO = {
  ...THREE,
  peer: "jetstream, synced, Go",
  peerTitle: "JetStream with fsync, Go client",
};

export const PAIRINGS: readonly Pairing[] = [
  { title: "Publish in memory, 256 B", row: "ingest-256x64", ...NATS },
  { title: "Publish in memory, 4 KiB", row: "ingest-4096x64", ...NATS },
  { title: "Fan-out to 10, 256 B", row: "fanout-10-256x64", ...NATS },
  { title: "Fan-out to 10, 4 KiB", row: "fanout-10-4096x64", ...NATS },
  { title: "Cache get, 256 B", row: "cache-get-256-32", ...REDIS },
  { title: "Cache get, 4 KiB", row: "cache-get-4096-32", ...REDIS },
  { title: "1 replica, 256 B", row: "acked-256x64", ...ONE },
  { title: "1 replica, 4 KiB", row: "acked-4096x64", ...ONE },
  { title: "3 replicas, 256 B", row: "acked-256x64", ...THREE },
  { title: "3 replicas, 4 KiB", row: "acked-4096x64", ...THREE },
  { title: "3 replicas, 256 B", row: "acked-256x64", ...GO },
  { title: "3 replicas, one in flight", row: "acked-1-256", ...GO },
  {
    title: "3 replicas, 256 in flight",
    row: "acked-pipelined-256",
    ...THREE,
    peer: "kafka",
    peerTitle: "Kafka without fsync",
  },
  {
    title: "3 replicas, one in flight",
    row: "acked-1-256",
    ...THREE,
    peer: "jetstream, Go",
    peerTitle: "JetStream without fsync, Go client",
  },
];

/** The measured figures of one comparison; `null` where a system is not installed. */
export interface Comparison extends Pairing {
  readonly tcp: number | null;
  readonly quic: number | null;
  readonly theirs: number | null;
}

/** Felix's rate over QUIC and over TCP, divided by the other system's. */
function ratiosOf({ quic, tcp, theirs }: Comparison): (number | null)[] {
  return [quic, tcp].map((ours) => ours === null || theirs === null ? null : ours / theirs);
}

const times = (ratio: number | null): string => ratio === null ? "-" : ratio.toFixed(2);

export function markdownTable(comparisons: readonly Comparison[]): string {
  const rate = (value: number | null): string =>
    formatRate(value === null ? null : Number(value.toPrecision(3)), "records");
  return [
    ["Workload", "Felix, QUIC", "Felix, TCP", "Compared with", "Its rate", "QUIC / it", "TCP / it"],
    ["---", "---:", "---:", "---", "---:", "---:", "---:"],
    ...comparisons.map((each) => {
      const { title, quic, tcp, peerTitle, theirs } = each;
      return [title, rate(quic), rate(tcp), peerTitle, rate(theirs), ...ratiosOf(each).map(times)];
    }),
  ].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

const PLOT = {
  width: 900,
  row: 38,
  top: 56,
  level: 640,
  doubling: 80,
  ticks: [0.25, 0.5, 1, 2, 4],
};
const TRANSPORTS = [{ name: "QUIC", colour: "#2166ac" }, { name: "TCP", colour: "#8fb4d9" }];

/** Draws the Felix-to-competitor ratios as SVG bars that start at 1 on a logarithmic axis. */
export function plot(comparisons: readonly Comparison[]): string {
  const { width, row, top, level, doubling, ticks } = PLOT;
  const measured = comparisons.filter((each) => !ratiosOf(each).includes(null));
  const bottom = top + row * measured.length;
  const xOf = (ratio: number): number =>
    Math.round(level + doubling * Math.max(-2, Math.min(2.25, Math.log2(ratio))));
  const text = (x: number, y: number, anchor: string, content: string): string =>
    `<text x="${x}" y="${y}" text-anchor="${anchor}">${content}</text>`;
  const axis = ticks.flatMap((tick) => [
    `<path d="M${xOf(tick)} ${top}V${bottom}" stroke="${tick === 1 ? "#444" : "#ddd"}"/>`,
    text(xOf(tick), top - 8, "middle", `${tick}×`),
  ]);
  const bar = (ratio: number, y: number, { name, colour }: typeof TRANSPORTS[number]) => {
    const x = xOf(ratio);
    const label = `${name} ${times(ratio)}`;
    return [
      `<path d="M${level} ${y}H${x}" stroke="${colour}" stroke-width="13"/>`,
      ratio >= 1 ? text(x + 6, y + 4, "start", label) : text(x - 6, y + 4, "end", label),
    ];
  };
  const bars = measured.flatMap((each, at) => {
    const y = top + row * at;
    return [
      text(12, y + 23, "start", `${each.title} <tspan fill="#666">/ ${each.peerTitle}</tspan>`),
      ...ratiosOf(each).flatMap((ratio, index) =>
        bar(ratio!, y + 12 + 14 * index, TRANSPORTS[index]!)
      ),
    ];
  });
  const title = "Rate of Felix, divided by the rate of the other system. QUIC is the default.";
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${bottom + 12}" ` +
    'font-family="sans-serif" font-size="13">',
    `<title>${title}</title>`,
    '<rect width="100%" height="100%" fill="#fff"/>',
    text(12, 22, "start", `<tspan font-weight="bold">${title}</tspan>`),
    ...axis,
    ...bars,
    "</svg>\n",
  ].join("\n");
}
