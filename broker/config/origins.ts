// The value of `FELIX_WEB_ORIGINS`. Origins are stored the way browsers send them, so that the
// listener can compare text. There is no wildcard for hosts.

import type { Kind } from "@felix/service";

const ORIGIN = /^([a-z][a-z0-9+.-]*:\/\/(?:[a-z0-9._-]+|\[[0-9a-f:]+\]))(:(?:\d{1,5}|\*))?\/?$/;
const DEFAULT_PORT = /^(http:.*):80$|^(https:.*):443$/;

/** Origins separated by commas; `*` in place of a port stands for any port. */
export const ORIGINS: Kind<string> = {
  takes: "origin, ...",
  parse(text) {
    const origins: string[] = [];
    for (const item of text.split(",")) {
      const [, base, port = ""] = ORIGIN.exec(item.trim().toLowerCase()) ?? [];
      if (base === undefined) {
        const examples = "https://app.example or http://localhost:*";
        return { problem: `must list origins such as ${examples}, not ${JSON.stringify(item)}` };
      }
      origins.push((base + port).replace(DEFAULT_PORT, "$1$2"));
    }
    return { value: origins.join(",") };
  },
};
