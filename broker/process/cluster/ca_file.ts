// A `fetch` that trusts the CAs of `FELIX_CONTROLPLANE_CA`, also after the file has changed
// (spec/operations.md §16.4). Rule: a file that cannot be used changes nothing.

import { readPem } from "@felix/service";

/** The file is read at most this often. */
const RELOAD_MS = 1000;

/** A `fetch` with connections of its own. */
export interface CaFileFetch extends Disposable {
  readonly fetch: typeof fetch;
}

/** Trusts `initial`, in PEM, until the file at `path` holds other CAs. */
export function followCaFile(initial: string, path: string): CaFileFetch {
  let ca = initial;
  let client = Deno.createHttpClient({ caCerts: [ca] });
  let readMs = performance.now();
  const reload = (): void => {
    readMs = performance.now();
    try {
      const next = readPem("FELIX_CONTROLPLANE_CA", path);
      if (next === ca) return;
      const replaced = client;
      client = Deno.createHttpClient({ caCerts: [next] });
      ca = next;
      replaced.close();
    } catch {
      // It is being written, and is read again before a later request.
    }
  };
  return {
    fetch: (input, init) => {
      if (performance.now() - readMs >= RELOAD_MS) reload();
      return fetch(input, { ...init, client });
    },
    [Symbol.dispose]: () => client.close(),
  };
}
