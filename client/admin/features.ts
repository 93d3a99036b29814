// What the whole fleet can do (spec/controlplane.md §7.6). Rule: a feature is switched on once and
// for good.

import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";

/** Something that brokers can do. */
export interface FleetFeature {
  /** Its name. */
  readonly name: string;
  /** Whether every serving broker can do it. */
  readonly supported: boolean;
  /** Whether it is in use. */
  readonly enabled: boolean;
}

/** What became of a feature, or would. */
export interface FinalizeReport {
  /** Its name. */
  readonly feature: string;
  /** Nothing was done. */
  readonly dryRun: boolean;
  /** Whether it is in use now. */
  readonly enabled: boolean;
  /** Whether it could be switched on now. */
  readonly wouldEnable: boolean;
  /** Serving brokers that cannot do it. */
  readonly lacking: readonly string[];
  /** How many brokers serve. */
  readonly servingNodes: number;
}

/** Features. Needs `node.view` over the cluster, and `node.manage` to switch one on. */
export interface Features {
  /** Those that are supported or in use, by name. */
  list(): Promise<readonly FleetFeature[]>;
  /** Switches one on for good. @throws {AdminError} a serving broker lacks it */
  finalize(name: string, options?: { dryRun?: boolean }): Promise<FinalizeReport>;
}

const FEATURES = "/v1/fleet/features";

/** Features over `rest`. */
export function featuresOver(rest: Rest): Features {
  return {
    async list() {
      const { supported, enabled } = await rest.get<{ supported: string[]; enabled: string[] }>(
        FEATURES,
      );
      return [...new Set([...supported, ...enabled])].sort().map((name) => ({
        name,
        supported: supported.includes(name),
        enabled: enabled.includes(name),
      }));
    },
    finalize: async (name, { dryRun = false } = {}) =>
      await rest.change("POST", pathOf(FEATURES, name, "finalize"), { query: { dry_run: dryRun } }),
  };
}
