// Every route that needs authentication.

import type { Route } from "../route.ts";
import { CACHE_ROUTES } from "./caches.ts";
import { CLAIM_ROUTES } from "./claims.ts";
import { TOKEN_ROUTE } from "./control_plane.ts";
import { COUNTER_ROUTES } from "./counters.ts";
import { creationRoute } from "./creation.ts";
import { EVENTS_ROUTE } from "./events.ts";
import { JOB_ROUTES } from "./jobs.ts";
import { OUTPUT_ROUTES } from "./output.ts";
import { QUEUE_ROUTES } from "./queues.ts";
import { SCHEDULE_ROUTES } from "./schedules.ts";
import { STREAM_ROUTES } from "./streams.ts";

/** All authenticated routes, in the order of the OpenAPI document. */
export const ROUTES: readonly Route[] = [
  ...QUEUE_ROUTES,
  ...JOB_ROUTES,
  ...CLAIM_ROUTES,
  ...OUTPUT_ROUTES,
  ...SCHEDULE_ROUTES,
  creationRoute("stream", "putStream"),
  ...STREAM_ROUTES,
  EVENTS_ROUTE,
  creationRoute("cache", "putCache"),
  ...CACHE_ROUTES,
  ...COUNTER_ROUTES,
  TOKEN_ROUTE,
];
