// The settings that every server process has (spec/operations.md §3.10).

import { filterFromRustLog } from "../log/filter.ts";
import { BOOLEAN, choice, LOG_FILTER } from "./kinds.ts";
import { setting } from "./setting.ts";

/** Settings for logging and shutdown. */
export const PROCESS_SETTINGS = {
  log: setting("FELIX_LOG", LOG_FILTER, "info", {
    key: "log.level",
    foreign: ["RUST_LOG", filterFromRustLog],
    summary: "Level filter: `error`, `warn`, `info`, `debug`, `trace`, and per component as " +
      "`info,broker.publish=debug`. When unset, `RUST_LOG` is read.",
  }),
  logFormat: setting("FELIX_LOG_FORMAT", choice("json", "text"), null, {
    key: "log.format",
    summary: "Log format. Unset: `text` on a terminal, `json` elsewhere.",
  }),
  stopWithStdin: setting("FELIX_STOP_WITH_STDIN", BOOLEAN, "false", {
    summary: "Shut down when standard input ends, so that a server never outlives its launcher.",
  }),
};
