// Propagates W3C trace context between record headers and OpenTelemetry (spec/client.md §5.6). It
// uses the API's global registry, so it needs no import and does nothing without OpenTelemetry.

const REGISTRY = Symbol.for("opentelemetry.js.api.1");
/**
 * The trace headers to propagate. `baggage` is excluded: the log would store it and expose it to
 * every reader.
 */
const NAMES = ["traceparent", "tracestate"];

type Pairs = [name: string, value: string][];
type Lookup = (name: string) => string | undefined;

interface Registered {
  readonly context?: { active(): unknown; with<T>(context: unknown, run: () => T): T };
  readonly propagation?: {
    inject(context: unknown, carrier: Pairs, setter: typeof SETTER): void;
    extract(context: unknown, carrier: Lookup, getter: typeof GETTER): unknown;
  };
}

const SETTER = {
  set(carrier: Pairs, name: string, value: string): void {
    if (NAMES.includes(name) && value !== "") carrier.push([name, value]);
  },
};
const GETTER = {
  keys: (carrier: Lookup) => NAMES.filter((name) => carrier(name) !== undefined),
  get: (carrier: Lookup, name: string) => NAMES.includes(name) ? carrier(name) : undefined,
};

function registered(): Registered | undefined {
  return (globalThis as { [REGISTRY]?: Registered })[REGISTRY];
}

/** The trace headers of the active span; `undefined` if there is no active span. */
export function activeTrace(): Pairs | undefined {
  const api = registered();
  if (api?.context === undefined) return undefined;
  const headers: Pairs = [];
  api.propagation?.inject(api.context.active(), headers, SETTER);
  return headers.length === 0 ? undefined : headers;
}

/** Runs `run` with the span from the trace headers as the active span. */
export function withTrace<T>(header: Lookup, run: () => T): T {
  const { context, propagation } = registered() ?? {};
  if (context === undefined || propagation === undefined) return run();
  return context.with(propagation.extract(context.active(), header, GETTER), run);
}

/** Runs a function in a context that was captured earlier. */
export type InContext = <T>(run: () => T) => T;

/** Captures the active context, for work that is queued now and runs later. */
export function captureContext(): InContext {
  const context = registered()?.context;
  const active = context?.active();
  return (run) => context === undefined ? run() : context.with(active, run);
}
