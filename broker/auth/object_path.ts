// The path of a stream or cache in a permission: `tenant/namespace/name`. Names from a catalog file
// may contain `/`. To keep paths unambiguous it is escaped as `%2F` in tenants and namespaces, and
// in a stream name that is followed by a group.

const escaped = (text: string): string => text.includes("/") ? text.replaceAll("/", "%2F") : text;

/** Builds the path in a permission's object, such as `t1/ns/jobs` in `stream:t1/ns/jobs`. */
export function objectPath(tenant: string, namespace: string, name: string): string {
  return `${escaped(tenant)}/${escaped(namespace)}/${name}`;
}

/** The prefix `group:tenant/namespace/stream/` under which permissions name a stream's groups. */
export function groupsOf(path: string): string {
  const namespace = path.indexOf("/") + 1;
  const name = path.indexOf("/", namespace) + 1;
  return `group:${path.slice(0, name)}${escaped(path.slice(name))}/`;
}
