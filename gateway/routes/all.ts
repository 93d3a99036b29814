// Every route that needs authentication.

import type { Route } from "../route.ts";
import { CACHE_ROUTES } from "./caches.ts";
import { CLAIM_ROUTES } from "./claims.ts";
import { COUNTER_ROUTES } from "./counters.ts";
import { EVENTS_ROUTE } from "./events.ts";
import { JOB_ROUTES } from "./jobs.ts";
import { STREAM_ROUTES } from "./streams.ts";

/** All authenticated routes, in the order of the OpenAPI document. */
export const ROUTES: readonly Route[] = [
  ...JOB_ROUTES,
  ...CLAIM_ROUTES,
  ...STREAM_ROUTES,
  EVENTS_ROUTE,
  ...CACHE_ROUTES,
  ...COUNTER_ROUTES,
];
