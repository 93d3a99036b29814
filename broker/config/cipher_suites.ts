// The value of `FELIX_TLS_CIPHER_SUITES`. Every listener requires TLS 1.3, so a list of all the
// TLS 1.3 suites that the engines implement restricts nothing and needs no enforcement.

import type { Kind } from "@felix/service";

const SUITES = ["TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256"];

/** The suite that two brokers negotiate; the runtime offers no way to choose another. */
export const SUITE_OF_BROKERS = "TLS_AES_256_GCM_SHA384";

/** IANA names, separated by commas or, as OpenSSL lists them, by colons. */
export const CIPHER_SUITES: Kind<string> = {
  takes: "suite, ...",
  parse(text) {
    const names = text.split(/[,:]/).map((name) => name.trim().toUpperCase());
    const unknown = names.find((name) => !SUITES.includes(name));
    if (unknown === undefined) return { value: [...new Set(names)].join(",") };
    return { problem: `must list some of ${SUITES.join(", ")}, not ${JSON.stringify(unknown)}` };
  },
};

/** The suites that a listener has to enforce; `null` if the setting excludes none. */
export function suitesToEnforce(setting: string | null): string[] | null {
  const allowed = setting?.split(",") ?? SUITES;
  return SUITES.every((name) => allowed.includes(name)) ? null : allowed;
}
