// The current view, encoded in the URL fragment `#/NAMESPACE/PAGE/...?PARAMETERS`, so that every
// view has a shareable URL. Rule: a view's filters and position are parameters, and not its state.

export interface Route {
  readonly namespace: string;
  readonly page: string;
  /** The remaining URL segments, such as a stream name and a tab. */
  readonly rest: readonly string[];
  /** The view's filters and position. */
  readonly parameters: URLSearchParams;
}

/** Parses a URL fragment. Missing or undecodable parts get their defaults. */
export function parseRoute(hash: string, defaultNamespace: string): Route {
  const [path, parameters] = split(hash);
  let parts: string[] = [];
  try {
    if (path.startsWith("#/")) parts = path.slice(2).split("/").map(decodeURIComponent);
  } catch {
    // On a malformed escape, show the overview.
  }
  const [namespace, page, ...rest] = parts;
  return { namespace: namespace || defaultNamespace, page: page || "overview", rest, parameters };
}

/** Builds the URL fragment from a namespace, a page and further segments. */
export function href(...parts: readonly string[]): string {
  return `#/${parts.map(encodeURIComponent).join("/")}`;
}

/**
 * Changes parameters of the current URL; an empty text removes one. It adds no entry to the
 * browser's history, so Back leaves the view.
 */
export function setParameters(changes: Readonly<Record<string, string | readonly string[]>>): void {
  const [path, parameters] = split(location.hash);
  for (const [name, values] of Object.entries(changes)) {
    parameters.delete(name);
    for (const value of [values].flat()) {
      if (value !== "") parameters.append(name, value);
    }
  }
  history.replaceState(null, "", `${path || "#/"}${parameters.size > 0 ? "?" : ""}${parameters}`);
  dispatchEvent(new Event("hashchange"));
}

/** The index of the page that the parameter `name` counts from 1. */
export function pageIn(parameters: URLSearchParams, name: string): number {
  const number = Number(parameters.get(name));
  return Number.isSafeInteger(number) && number > 0 ? number - 1 : 0;
}

/** The parameter's text for the page with this index. */
export function pageText(index: number): string {
  return index > 0 ? `${index + 1}` : "";
}

function split(hash: string): [path: string, parameters: URLSearchParams] {
  const [path = "", ...query] = hash.split("?");
  return [path, new URLSearchParams(query.join("?"))];
}
