// The environment of a single log, for tests that open a `SegmentLog` without a store.

import type { Disk } from "../../disk/disk.ts";
import { EncodeBuffer } from "../encode_buffer.ts";
import { OpenSegments } from "../open_segments.ts";
import { DEFAULT_LOG_SETTINGS, type LogEnvironment, type LogSettings } from "../settings.ts";
import { StorageCounters } from "../storage_counters.ts";

/** An environment with a clock that stands still and at most two open sealed segments. */
export function environmentOn(disk: Disk, settings: Partial<LogSettings>): LogEnvironment {
  return {
    disk,
    settings: { ...DEFAULT_LOG_SETTINGS, ...settings },
    nowMicros: () => 1_700_000_000_000_123,
    encodeBuffer: new EncodeBuffer(),
    openSegments: new OpenSegments(disk, 2),
    counters: new StorageCounters(),
  };
}
