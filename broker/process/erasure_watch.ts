// Reports what stands against a broker's erasure deadline (spec/storage.md §14.5): a log that still
// holds removed data, and logs in `set-aside/`, which only an operator removes. A warning is
// repeated for as long as its cause lasts.

import type { Logger } from "@felix/service";
import { type LogStore, StorageError } from "@felix/storage";

/** Time after which a warning is repeated. */
const REPEAT_MS = 3_600_000;

/** Returns a check to call every second with a monotonic time. Worker 0 looks at `set-aside/`. */
export function watchErasure(
  store: LogStore,
  root: string,
  worker: number,
  log: Logger,
): (nowMs: number) => void {
  let lateWarnedMs = -Infinity;
  let asideWarnedMs = -Infinity;
  return (nowMs) => {
    store.measureErasure(nowMs);
    const late = store.lateErasure;
    if (late === null) {
      if (lateWarnedMs !== -Infinity) log.info("removed data is no longer overdue");
      lateWarnedMs = -Infinity;
    } else if (nowMs - lateWarnedMs >= REPEAT_MS) {
      lateWarnedMs = nowMs;
      log.warn("removed data is still on the disk after its deadline", {
        code: "erasure_overdue",
        log: late.label,
        hint: "see docs/removing-data.md#a-missed-deadline",
      });
    }
    const logs = worker === 0 ? setAsideLogs(store) : 0;
    if (logs === 0) asideWarnedMs = -Infinity;
    else if (nowMs - asideWarnedMs >= REPEAT_MS) {
      asideWarnedMs = nowMs;
      log.warn("the logs in set-aside/ may hold removed data, and are never erased", {
        code: "set_aside_not_erased",
        directory: `${root}/set-aside`,
        logs,
        hint: "delete them as docs/operations.md#logs-that-were-set-aside says",
      });
    }
  };
}

/** 0 if the disk cannot tell now; the next check asks again. */
function setAsideLogs(store: LogStore): number {
  try {
    return store.replicas.setAsideLogs;
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    return 0;
  }
}
