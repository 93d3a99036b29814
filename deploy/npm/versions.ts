// Which versions of other projects the checks install. Rule: a pinned one, so that a run gives the
// same answer twice. The nightly run sets `TEST_LATEST` to learn what a new version breaks.

/** The pinned specifiers, such as `next@16.5.3`, or with `TEST_LATEST` the newest versions. */
export function pinnedOrLatest(...specifiers: string[]): string[] {
  if (!Deno.env.has("TEST_LATEST")) return specifiers;
  return specifiers.map((specifier) => specifier.replace(/@[^@]+$/, "@latest"));
}
