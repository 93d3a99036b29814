// Keeps a server's own traffic away from the proxy that `HTTP_PROXY` or `HTTPS_PROXY` names. The
// runtime has no option for that but `NO_PROXY`.

const LOOPBACK = ["localhost", "127.0.0.0/8", "::1"];
const NAMES = ["NO_PROXY", "no_proxy"];

/** The value of `NO_PROXY` that also exempts loopback and the hosts of `urls`. */
export function noProxyFor(urls: readonly string[], current = ""): string {
  const hosts = urls.map((url) => URL.parse(url.trim())?.hostname.replace(/^\[|\]$/g, ""));
  return [...new Set([...current.split(","), ...LOOPBACK, ...hosts])].filter(Boolean).join(",");
}

/**
 * Makes this process and its children reach loopback and the hosts of `urls` directly. Call it
 * before the first `fetch`, which reads the variables. It needs permission to set them.
 */
export function bypassProxyFor(urls: readonly string[] = []): void {
  const isAllowed = (variable: string) =>
    Deno.permissions.querySync({ name: "env", variable }).state === "granted";
  if (!NAMES.every(isAllowed)) return;
  const value = noProxyFor(urls, NAMES.map((name) => Deno.env.get(name)).find(Boolean));
  for (const name of NAMES) Deno.env.set(name, value);
}
