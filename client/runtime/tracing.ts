// Propagates W3C trace context between record headers and OpenTelemetry, and makes spans
// (spec/client.md §5.6). It uses the API's global registry, so it needs no import and does nothing
// without OpenTelemetry.

import { describeError } from "../groups/worker/describe_error.ts";
import { isError } from "../internal/realm.ts";

const REGISTRY = Symbol.for("opentelemetry.js.api.1");
/**
 * The trace headers to propagate. `baggage` is excluded: the log would store it and expose it to
 * every reader.
 */
const NAMES = ["traceparent", "tracestate"];

type Pairs = [name: string, value: string][];
type Lookup = (name: string) => string | undefined;

/** The key under which OpenTelemetry's API stores the active span in a context. */
const SPAN_KEY = Symbol.for("OpenTelemetry Context Key SPAN");
const KINDS = { internal: 0, producer: 3, consumer: 4 };
const STATUS_ERROR = 2;

/** The attributes of a span; those that are `undefined` are left out. */
export type Attributes = Readonly<Record<string, string | number | undefined>>;

interface Context {
  getValue(key: symbol): unknown;
  setValue(key: symbol, value: unknown): Context;
}

interface ApiSpan {
  spanContext(): unknown;
  setAttributes(attributes: Attributes): unknown;
  setStatus(status: { code: number; message: string }): unknown;
  recordException(error: Error | string): unknown;
  end(): void;
}

interface Registered {
  readonly trace?: {
    getTracer(name: string): { startSpan(name: string, options: object, parent: Context): ApiSpan };
  };
  readonly context?: { active(): Context; with<T>(context: unknown, run: () => T): T };
  readonly propagation?: {
    inject(context: unknown, carrier: Pairs, setter: typeof SETTER): void;
    extract(context: unknown, carrier: Lookup, getter: typeof GETTER): Context;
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

/** A span that has started. Only its first `end` or `fail` counts. */
export interface Span {
  /** Runs a function with this span as the active one. */
  readonly run: InContext;
  end(attributes?: Attributes): void;
  fail(error: unknown, attributes?: Attributes): void;
}

/** Whether an application has registered a tracer, so that `startSpan` may be called. */
export function hasTracer(): boolean {
  const api = registered();
  return api?.trace !== undefined && api.context !== undefined;
}

/** Starts a span below the active one, or with `header` below the one that those headers name. */
export function startSpan(
  name: string,
  kind: keyof typeof KINDS,
  attributes: Attributes,
  header?: Lookup,
): Span {
  const { trace, context, propagation } = registered()!;
  let parent = context!.active();
  if (header !== undefined) {
    // The span that was active when the worker started is not the parent of its jobs.
    parent = parent.setValue(SPAN_KEY, undefined);
    parent = propagation?.extract(parent, header, GETTER) ?? parent;
  }
  const creator = header && parent.getValue(SPAN_KEY) as ApiSpan | undefined;
  const links = creator ? [{ context: creator.spanContext() }] : [];
  const options = { kind: KINDS[kind], attributes, links };
  const span = trace!.getTracer("@felix/client").startSpan(name, options, parent);
  let hasEnded = false;
  const end = (more: Attributes = {}): void => {
    if (hasEnded) return;
    hasEnded = true;
    span.setAttributes(more);
    span.end();
  };
  return {
    run: (run) => context!.with(parent.setValue(SPAN_KEY, span), run),
    end,
    fail(error, more) {
      if (hasEnded) return;
      const { reason } = describeError(error);
      span.recordException(isError(error) ? error : reason);
      span.setStatus({ code: STATUS_ERROR, message: reason });
      end({ ...more, "error.type": isError(error) ? error.constructor.name : "_OTHER" });
    },
  };
}
