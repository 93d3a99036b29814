// The pages, in the order of the navigation.

import type { JSX } from "preact";
import { CachesPage } from "./caches/caches_page.tsx";
import { ClusterPage } from "./cluster/cluster_page.tsx";
import { OverviewPage } from "./overview/overview_page.tsx";
import { QueuesPage } from "./queues/queues_page.tsx";
import { StreamsPage } from "./streams/streams_page.tsx";

/** One entry of the navigation. */
export interface Page {
  /** The page's URL segment. */
  readonly path: string;
  readonly title: string;
  /** An SVG path, 24 by 24. */
  readonly icon: string;
  /** Renders the page. `rest` holds the URL segments after `path`. */
  readonly View: (props: { rest: readonly string[] }) => JSX.Element;
}

export const PAGES: readonly Page[] = [
  { path: "overview", title: "Overview", icon: "M3 12h4l3-8 4 16 3-8h4", View: OverviewPage },
  { path: "streams", title: "Streams", icon: "M3 6h18M3 12h13M3 18h8", View: StreamsPage },
  { path: "queues", title: "Queues", icon: "M4 5h16v14H4zM4 13h5l1 2h4l1-2h5", View: QueuesPage },
  { path: "caches", title: "Caches", icon: "M13 3 5 14h6l-1 7 9-11h-6z", View: CachesPage },
  {
    path: "cluster",
    title: "Cluster",
    icon: "M4 4h16v6H4zM4 14h16v6H4zM8 7h1M8 17h1",
    View: ClusterPage,
  },
];
