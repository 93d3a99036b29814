// The current view, encoded in the URL fragment `#/NAMESPACE/PAGE/...`, so that every view has a
// shareable URL.

export interface Route {
  readonly namespace: string;
  readonly page: string;
  /** The remaining URL segments, such as a stream name and a tab. */
  readonly rest: readonly string[];
}

/** Parses a URL fragment. Missing or undecodable parts get their defaults. */
export function parseRoute(hash: string, defaultNamespace: string): Route {
  let parts: string[] = [];
  try {
    if (hash.startsWith("#/")) parts = hash.slice(2).split("/").map(decodeURIComponent);
  } catch {
    // On a malformed escape, show the overview.
  }
  const [namespace, page, ...rest] = parts;
  return { namespace: namespace || defaultNamespace, page: page || "overview", rest };
}

/** Builds the URL fragment from a namespace, a page and further segments. */
export function href(...parts: readonly string[]): string {
  return `#/${parts.map(encodeURIComponent).join("/")}`;
}
