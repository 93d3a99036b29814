// Logs an unhandled error with its code and exits with status 70, because continuing would serve
// from an undefined state.

import type { Logger } from "../log/logger.ts";

/** Installs handlers on `target` (the global scope) for uncaught errors and rejections. */
export function exitOnInternalErrors(
  target: Pick<EventTarget, "addEventListener">,
  log: Logger,
  exit: () => void,
): void {
  const fail = (code: string, error: unknown): void => {
    const stack = error instanceof Error ? error.stack : undefined;
    log.error("internal error", { code, error, stack });
    exit();
  };
  target.addEventListener("unhandledrejection", (event) => {
    event.preventDefault();
    fail("unhandled_rejection", "reason" in event ? event.reason : undefined);
  });
  target.addEventListener("error", (event) => {
    event.preventDefault();
    fail("uncaught_exception", "error" in event ? event.error : undefined);
  });
}
