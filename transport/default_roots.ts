// The CAs that `node:tls` trusts by default. Naming a CA replaces them, so a caller that names one
// adds these. This file imports no built-in module, because the admin client loads it anywhere.

/** The part of `node:tls` that is used here. */
interface Tls {
  readonly rootCertificates: readonly string[];
  getCACertificates(): string[];
}

/**
 * The runtime's root CAs as PEM: the built-in roots, and those that it is configured with, as by
 * `NODE_EXTRA_CA_CERTS`. Deno needs `--allow-sys` for both, and `--allow-env` for the latter.
 */
export function defaultRoots(tls: Tls): readonly string[] {
  if (!isAllowed("sys")) return [];
  if (!isAllowed("env")) return tls.rootCertificates;
  try {
    return [...new Set([...tls.rootCertificates, ...tls.getCACertificates()])];
  } catch {
    // The runtime also continues without a file that it cannot read.
    return tls.rootCertificates;
  }
}

function isAllowed(name: "sys" | "env"): boolean {
  return !("Deno" in globalThis) || Deno.permissions.querySync({ name }).state === "granted";
}
