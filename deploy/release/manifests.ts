// The manifests of the packages under a publisher's scope. Rule: the code keeps importing
// `@felix/*`, so each such name becomes an alias of the package in that scope. No name may be left
// that a registry would look up in `@felix`, which is not ours.

/** The scope that the sources import. */
export const SOURCE_SCOPE = "felix";
const PREFIX = `@${SOURCE_SCOPE}/`;
const DEPENDENCY_FIELDS = ["dependencies", "optionalDependencies", "peerDependencies"] as const;

type Specifiers = Readonly<Record<string, string>>;

/** The fields of a `package.json` or of a package's `deno.json` that name packages. */
export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly dependencies?: Specifiers;
  readonly optionalDependencies?: Specifiers;
  readonly peerDependencies?: Specifiers;
}

/** The name in `scope` of a package such as `@felix/wire`. */
export function scopedName(name: string, scope: string): string {
  return name.replace(PREFIX, `@${scope}/`);
}

/** A manifest with its name, and its dependencies and peers among our packages, in `scope`. */
export function scopedManifest(manifest: Manifest, scope: string): Manifest {
  const scoped = { ...manifest, name: scopedName(manifest.name, scope) };
  for (const field of DEPENDENCY_FIELDS) {
    const ranges = manifest[field];
    if (ranges !== undefined) scoped[field] = withNpmAliases(ranges, scope);
  }
  return scoped;
}

function withNpmAliases(ranges: Specifiers, scope: string): Specifiers {
  const aliased = { ...ranges };
  for (const [name, range] of Object.entries(ranges)) {
    if (name.startsWith(PREFIX)) aliased[name] = `npm:${scopedName(name, scope)}@${range}`;
  }
  return aliased;
}

/**
 * An import map that leads from the names of `packages` to JSR's `scope`. The versions are exact,
 * because the packages import each other's `internal` entry points.
 */
export function scopedImports(
  imports: Specifiers,
  packages: readonly Manifest[],
  scope: string,
): Specifiers {
  const thirdParty = Object.entries(imports).filter(([name]) => !name.startsWith(PREFIX));
  const scoped = Object.fromEntries(thirdParty);
  for (const { name, version } of packages) {
    scoped[name] = `jsr:${scopedName(name, scope)}@${version}`;
  }
  return scoped;
}
