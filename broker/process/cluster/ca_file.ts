// A `fetch` that trusts the CAs in `FELIX_CONTROLPLANE_CA` and reloads the file when it changes
// (spec/operations.md §16.4). An invalid file leaves the current CAs in use.

import { readPem } from "@felix/service";

/** The file is read at most this often. */
const RELOAD_MS = 1000;

/** A `fetch` with its own connection pool. */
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
      // Keep the current CAs, since the file may be half written; a later request reads it again.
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
