// Groups that an identity provider says a person is in (spec/auth.md §8.4). Rule: a group carries
// its issuer in its name, so that no provider can put anybody into another one's groups. An issuer
// has no `#`, which makes the name readable again.

/** The subject that stands for `group` of `issuer` in policies and groupings. */
export function groupSubject(issuer: string, group: string): string {
  return `group:${issuer}#${group}`;
}

/** Those of `subjects` whose issuer is in `issuers`. */
export function groupsOfIssuers(
  subjects: readonly string[],
  issuers: readonly string[],
): string[] {
  const trusted = new Set(issuers);
  return subjects.filter((subject) => {
    const end = subject.indexOf("#");
    return subject.startsWith("group:") && end > 0 && trusted.has(subject.slice(6, end));
  });
}

/**
 * `subjects` and each group's name without its issuer, as old policies spell it. Insecure: any
 * trusted provider then speaks for all. A group that looks like a name with an issuer gets none.
 */
export function withUnscopedGroups(subjects: readonly string[]): string[] {
  const names = subjects.map((subject) => subject.slice(subject.indexOf("#") + 1));
  return [
    ...subjects,
    ...names.filter((name) => !name.includes("#")).map((name) => `group:${name}`),
  ];
}
