// Turns what a handler threw into the text that is stored with its job. Any value can be thrown, so
// nothing here may throw.

import { JOB_LIMITS } from "@felix/wire";

/** Maximum errors described from one chain of causes. */
const MAX_ERRORS = 5;

/** A handler's failure as it is reported to the broker. */
export interface ErrorText {
  /** The thrown value as text, without stack and causes. */
  readonly reason: string;
  /** The reason and the stack trace, followed by each cause with its own stack trace. */
  readonly detail: string;
}

export function describeError(thrown: unknown): ErrorText {
  const chain = new Set([thrown]);
  for (const error of chain) {
    for (const cause of causesOf(error)) if (chain.size < MAX_ERRORS) chain.add(cause);
  }
  const prefix = "\nCaused by: ";
  // Give each error an equal share of the length limit, so that a long stack trace does not crowd
  // out the causes.
  const share = Math.floor(JOB_LIMITS.errorLength / chain.size) - prefix.length;
  const parts = [...chain].map((error) => (summaryOf(error) + framesOf(error)).slice(0, share));
  return { reason: summaryOf(thrown), detail: parts.join(prefix).toWellFormed() };
}

function summaryOf(value: unknown): string {
  const text = attempt(() => String(value)) ?? "[object]";
  if (!text.startsWith("[object")) return text;
  const digits = (_: string, each: unknown): unknown => typeof each === "bigint" ? `${each}` : each;
  return attempt(() => JSON.stringify(value, digits)) ??
    attempt(() => `${(value as Error).message ?? text}`) ?? text;
}

/** The stack, without the summary that V8 puts before it. */
function framesOf(value: unknown): string {
  const stack = attempt(() => (value as Error).stack);
  if (typeof stack !== "string" || stack === "") return "";
  const start = stack.search(/^[ \t]+at /m);
  return `\n${start < 0 ? stack : stack.slice(start)}`;
}

function causesOf(value: unknown): unknown[] {
  return attempt(() => {
    const { cause, errors } = value as AggregateError;
    const all = [cause, ...Array.isArray(errors) ? errors.slice(0, MAX_ERRORS) : []];
    return all.filter((each) => each !== undefined && each !== null);
  }) ?? [];
}

function attempt<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
