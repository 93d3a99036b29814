// Captures the process warnings that a test provokes, so that a printed warning is unexpected.

import process from "node:process";

/** What a worker without `onError` or a logger prints for a dead job or record. */
export const DEAD = / is dead after attempt /;

/** Collects the warnings that match one of `expected` until it is disposed, and prints the rest. */
export function captureWarnings(...expected: RegExp[]): Disposable & { texts: readonly string[] } {
  const { emitWarning } = process;
  const texts: string[] = [];
  process.emitWarning = (warning: string | Error, ...rest: unknown[]) => {
    if (expected.some((pattern) => pattern.test(`${warning}`))) texts.push(`${warning}`);
    else Reflect.apply(emitWarning, process, [warning, ...rest]);
  };
  return {
    texts,
    [Symbol.dispose]() {
      process.emitWarning = emitWarning;
    },
  };
}
