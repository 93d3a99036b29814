// The CAs that `node:tls` trusts by default. Naming a CA replaces them, so a caller that names one
// adds these. This file imports no built-in module, because the admin client loads it anywhere.

/** The part of `node:tls` that is used here. */
interface Tls {
  readonly rootCertificates: readonly string[];
  readonly getCACertificates?: () => string[];
}

/** The part of `process` that is used here. */
interface Process {
  readonly env: Readonly<Record<string, string | undefined>>;
  getBuiltinModule(name: "node:fs"): { readFileSync(path: string, encoding: "utf8"): string };
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/**
 * The runtime's root CAs as PEM: the built-in roots, and those that it is configured with, as by
 * `NODE_EXTRA_CA_CERTS`. Deno needs `--allow-sys` for both, and `--allow-env` for the latter.
 */
export function defaultRoots(tls: Tls): readonly string[] {
  if (!isAllowed("sys")) return [];
  if (!isAllowed("env")) return tls.rootCertificates;
  try {
    const configured = tls.getCACertificates?.() ?? extraRoots();
    return [...new Set([...tls.rootCertificates, ...configured])];
  } catch {
    // The runtime also continues without a file that it cannot read.
    return tls.rootCertificates;
  }
}

function isAllowed(name: "sys" | "env"): boolean {
  return !("Deno" in globalThis) || Deno.permissions.querySync({ name }).state === "granted";
}

/** Reads the CAs of `NODE_EXTRA_CA_CERTS`, which Node reports only from 22.15 on. */
function extraRoots(): readonly string[] {
  const process: Process = Reflect.get(globalThis, "process");
  const path = process.env["NODE_EXTRA_CA_CERTS"];
  if (!path) return [];
  return process.getBuiltinModule("node:fs").readFileSync(path, "utf8").match(CERTIFICATE) ?? [];
}
