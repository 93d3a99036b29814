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
];

/** The measured figures of one comparison; `null` where a system is not installed. */
export interface Comparison extends Pairing {
  readonly tcp: number | null;
  readonly quic: number | null;
  readonly theirs: number | null;
  /** Felix's rate over TCP divided by the other system's rate. */
  readonly ratio: number | null;
}

const times = (ratio: number | null): string => ratio === null ? "-" : ratio.toFixed(2);

export function markdownTable(comparisons: readonly Comparison[]): string {
  const rate = (value: number | null): string =>
    formatRate(value === null ? null : Number(value.toPrecision(3)), "records");
  return [
    ["Workload", "Felix, QUIC", "Felix, TCP", "Compared with", "Its rate", "TCP / it"],
    ["---", "---:", "---:", "---", "---:", "---:"],
    ...comparisons.map(({ title, quic, tcp, peerTitle, theirs, ratio }) => {
      return [title, rate(quic), rate(tcp), peerTitle, rate(theirs), times(ratio)];
    }),
  ].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

const PLOT = {
  width: 860,
  row: 26,
  top: 56,
  level: 560,
  doubling: 80,
  ticks: [0.25, 0.5, 1, 2, 4],
};

/** Draws the Felix-to-competitor ratios as SVG bars that start at 1 on a logarithmic axis. */
export function plot(comparisons: readonly Comparison[]): string {
  const { width, row, top, level, doubling, ticks } = PLOT;
  const measured = comparisons.filter(({ ratio }) => ratio !== null);
  const bottom = top + row * measured.length;
  const xOf = (ratio: number): number =>
    Math.round(level + doubling * Math.max(-2, Math.min(3, Math.log2(ratio))));
  const text = (x: number, y: number, anchor: string, content: string): string =>
    `<text x="${x}" y="${y}" text-anchor="${anchor}">${content}</text>`;
  const axis = ticks.flatMap((tick) => [
    `<path d="M${xOf(tick)} ${top}V${bottom}" stroke="${tick === 1 ? "#444" : "#ddd"}"/>`,
    text(xOf(tick), top - 8, "middle", `${tick}×`),
  ]);
  const bars = measured.flatMap(({ title, peerTitle, ratio }, at) => {
    const [x, y, isAhead] = [xOf(ratio!), top + row * at, ratio! >= 1];
    return [
      text(12, y + 17, "start", `${title} <tspan fill="#666">/ ${peerTitle}</tspan>`),
      `<path d="M${level} ${y + 13}H${x}" stroke="${isAhead ? "#2166ac" : "#c2571a"}" ` +
      'stroke-width="16"/>',
      text(x + (isAhead ? 6 : -6), y + 17, isAhead ? "start" : "end", times(ratio)),
    ];
  });
  const title = "Rate of Felix over TCP, divided by the rate of the other system";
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
