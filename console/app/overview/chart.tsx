// A live chart of one figure, with its current value as text.

import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { count } from "../ui/format.ts";
import type { Point } from "./history.ts";

const HEIGHT = 130;
const MIN_SPAN_SECONDS = 60;
const GRID = { stroke: "#8892a426", width: 1 };
const COMPACT = new Intl.NumberFormat("en-US", { notation: "compact" });

function optionsFor(element: HTMLElement): uPlot.Options {
  // A canvas cannot use CSS variables, so colors are read at each redraw.
  const line = () => getComputedStyle(element).color;
  const label = () => getComputedStyle(element.previousElementSibling!).color;
  const axis = { stroke: label, ticks: { show: false }, font: "11px system-ui, sans-serif" };
  const clock = (seconds: number) => new Date(seconds * 1000).toLocaleTimeString("sv-SE");
  return {
    width: element.clientWidth,
    height: HEIGHT,
    padding: [10, 24, 0, 0],
    legend: { show: false },
    cursor: { show: false },
    scales: {
      x: {
        range: ({ data: [times] }) => {
          const last = times[times.length - 1] ?? Date.now() / 1000;
          return [Math.min(times[0] ?? last, last - MIN_SPAN_SECONDS), last];
        },
      },
      y: { range: (_, __, max) => [0, Math.max(1, max * 1.15)] },
    },
    axes: [
      { ...axis, grid: { show: false }, size: 26, space: 80, values: (_, at) => at.map(clock) },
      { ...axis, grid: GRID, size: 40, values: (_, at) => at.map(COMPACT.format) },
    ],
    series: [{}, { stroke: line, fill: "#6366f126", width: 2, points: { show: false } }],
  };
}

/** Plots the `figure` field of `points`. */
export function Chart<Name extends string>(
  { title, points, figure }: {
    title: string;
    points: readonly Point<NoInfer<Name>>[];
    figure: Name;
  },
): JSX.Element {
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  useEffect(() => {
    const parent = element.current!;
    const made = plot.current = new uPlot(optionsFor(parent), [[], []], parent);
    const sizes = new ResizeObserver(() =>
      made.setSize({ width: parent.clientWidth, height: HEIGHT })
    );
    sizes.observe(parent);
    const recolor = () => made.redraw(false);
    const theme = new MutationObserver(recolor);
    const system = matchMedia("(prefers-color-scheme: dark)");
    theme.observe(document.documentElement, { attributeFilter: ["data-theme"] });
    system.addEventListener("change", recolor);
    return () => {
      system.removeEventListener("change", recolor);
      theme.disconnect();
      sizes.disconnect();
      made.destroy();
    };
  }, []);
  useEffect(() => {
    plot.current!.setData([points.map(({ atMs }) => atMs / 1000), points.map((at) => at[figure])]);
  }, [points]);
  const value = points.at(-1)?.[figure] ?? null;
  return (
    <figure class="card chart">
      <figcaption>
        {title}
        <strong>{value === null ? "–" : count(value)}</strong>
      </figcaption>
      <div class="plot" ref={element} aria-hidden="true" />
    </figure>
  );
}
