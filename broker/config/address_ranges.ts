// The value of `FELIX_WEB_TRUSTED_PROXIES`. Host names are refused: the listener compares addresses
// and resolves nothing.

import type { Kind } from "@felix/service";
import { isIP } from "node:net";

const RANGE = /^([^/%]+)(?:\/(\d{1,3}))?$/;

/** IP addresses and CIDR ranges, separated by commas. */
export const ADDRESS_RANGES: Kind<string> = {
  takes: "IP or CIDR range, ...",
  parse(text) {
    const ranges = text.split(",").map((item) => item.trim());
    for (const range of ranges) {
      const [, address = "", bits = "0"] = RANGE.exec(range) ?? [];
      const family = isIP(address);
      if (family === 0 || Number(bits) > (family === 4 ? 32 : 128)) {
        const examples = "10.0.0.5 or 10.0.0.0/24";
        return { problem: `must list addresses such as ${examples}, not ${JSON.stringify(range)}` };
      }
    }
    return { value: ranges.join(",") };
  },
};
