// Where the user is, as the fragment `#/NAMESPACE/PAGE/...`. Every view has a URL to share.

/** A place in the console. */
export interface Route {
  readonly namespace: string;
  readonly page: string;
  /** What the page shows, such as the name of a stream and a tab. */
  readonly rest: readonly string[];
}

/** Reads a fragment. What it lacks or cannot be decoded has its default. */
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

/** The fragment for a namespace, a page and what it shows. */
export function href(...parts: readonly string[]): string {
  return `#/${parts.map(encodeURIComponent).join("/")}`;
}
