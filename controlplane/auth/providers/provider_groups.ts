// Names for identity provider groups (spec/auth.md §8.4). A name includes the issuer, so one
// provider cannot add users to another's groups. Issuers contain no `#`, so names are unambiguous.

/** The name by which policies and role assignments refer to `group` of the provider `issuer`. */
export function groupSubject(issuer: string, group: string): string {
  return `group:${issuer}#${group}`;
}

/** Filters group `subjects` to those whose issuer is in `issuers`. */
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
 * Adds each group's name without its issuer, as old policies spell it. Insecure: any trusted
 * provider can then claim any group. Names that contain `#` are skipped.
 */
export function withUnscopedGroups(subjects: readonly string[]): string[] {
  const names = subjects.map((subject) => subject.slice(subject.indexOf("#") + 1));
  return [
    ...subjects,
    ...names.filter((name) => !name.includes("#")).map((name) => `group:${name}`),
  ];
}
