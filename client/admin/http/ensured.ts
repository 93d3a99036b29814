// Create-or-get for streams and caches. The settings that are fixed at creation must match the
// request. The others must match only while they are known to be those of the creation.

import { offeredCommand } from "@felix/wire/internal";
import { AdminError } from "./admin_error.ts";

interface Replicated {
  readonly name: string;
  readonly replicationFactor?: number;
}

/** The settings that `ensure` compares. */
interface Compared<Name> {
  readonly kind: "stream" | "cache";
  readonly fixed: readonly Name[];
  readonly changeable: readonly Name[];
}

/**
 * Calls `create`, or `get` if the resource exists.
 * @throws {AdminError} `conflict` when a compared setting differs, or there are fewer replicas than
 * requested
 */
export async function ensured<
  Spec extends Replicated,
  Info extends Replicated & {
    readonly tenant: string;
    readonly namespace: string;
    readonly asCreated?: boolean;
  },
>(
  spec: Spec,
  { kind, fixed, changeable }: Compared<keyof Spec & keyof Info & string>,
  create: (spec: Spec) => Promise<Info>,
  get: () => Promise<Info>,
): Promise<Info> {
  try {
    return await create(spec);
  } catch (error) {
    if (!(error instanceof AdminError) || error.code !== "conflict") throw error;
  }
  const info = await get();
  const differ = (name: keyof Spec & keyof Info & string) =>
    differencesOf(name, info[name], spec[name]);
  const lasting = fixed.flatMap(differ);
  const others = info.asCreated ? changeable.flatMap(differ) : [];
  if ((info.replicationFactor ?? 1) < (spec.replicationFactor ?? 1)) {
    others.push(...differ("replicationFactor"));
  }
  if (lasting.length + others.length === 0) return info;
  const { tenant, namespace } = info;
  const update = offeredCommand([kind, "update", spec.name, { tenant, namespace }]);
  const remedy = lasting.length > 0
    ? "Name the settings that it has, or use a new name"
    : `To change them, call update, or run \`${update}\``;
  const message = `${spec.name} exists with different settings: ` +
    `${[...lasting, ...others].join(", ")}. ${remedy}`;
  throw new AdminError(409, "conflict", { message, operation: "ensure", resource: spec.name });
}

/** Describes each value in `wanted` that is not the one in `found`. */
function differencesOf(name: string, found: unknown, wanted: unknown): string[] {
  if (wanted === undefined) return [];
  if (typeof wanted === "object" && wanted !== null) {
    return Object.entries(wanted).flatMap(([member, value]) =>
      differencesOf(`${name}.${member}`, Reflect.get(found ?? {}, member), value)
    );
  }
  const text = (value: unknown): string => `${value ?? "none"}`;
  return text(found) === text(wanted) ? [] : [`${name} ${text(found)}, not ${text(wanted)}`];
}
