// A full garbage collection in a process that was started without `--expose-gc`.

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** Collects twice, since a collection frees the buffers that the previous one found unused. */
export function collectGarbage(): void {
  setFlagsFromString("--expose-gc");
  const collect: () => void = runInNewContext("gc");
  collect();
  collect();
}
