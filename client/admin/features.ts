// Fleet-wide features (spec/controlplane.md §7.6). Enabling a feature is permanent.

import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";

/** A broker capability that is enabled for the whole fleet. */
export interface FleetFeature {
  /** The feature's name. */
  readonly name: string;
  /** Whether every broker that is serving supports the feature. */
  readonly supported: boolean;
  /** Whether it is enabled. */
  readonly enabled: boolean;
}

/** The result of finalizing a feature, or of a dry run. */
export interface FinalizeReport {
  /** The feature's name. */
  readonly feature: string;
  /** Whether this was a dry run that changed nothing. */
  readonly dryRun: boolean;
  /** Whether the feature is now enabled. */
  readonly enabled: boolean;
  /** Whether the feature can be enabled now. */
  readonly wouldEnable: boolean;
  /** Serving brokers that do not support the feature. */
  readonly lacking: readonly string[];
  /** Number of brokers that are serving, whether or not they support the feature. */
  readonly servingNodes: number;
}

/** Fleet features. Needs `node.view` over the cluster, and `node.manage` to enable one. */
export interface Features {
  /** Lists the supported or enabled features, sorted by name. */
  list(): Promise<readonly FleetFeature[]>;
  /** Enables a feature permanently. @throws {AdminError} a serving broker does not support it */
  finalize(name: string, options?: { dryRun?: boolean }): Promise<FinalizeReport>;
  /**
   * Enables permanently all features that a new cluster enables, and returns those that were off.
   * @throws {AdminError} a serving broker lacks one of them, so none was enabled
   */
  finalizeAll(options?: { dryRun?: boolean }): Promise<{ readonly features: readonly string[] }>;
}

const FEATURES = "/v1/fleet/features";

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
    finalizeAll: async ({ dryRun = false } = {}) =>
      await rest.change("POST", pathOf(FEATURES, "finalize"), { query: { dry_run: dryRun } }),
  };
}
