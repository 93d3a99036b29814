// The consistency field of the dialogs that create and edit a stream. Rule: a dialog sends a
// consistency only if the user chose one, so that the control plane's default applies.

import type { Consistency, StreamInfo } from "@felix/client/admin";

/** The choices of the field. */
export const CONSISTENCIES = ["default", "leader", "quorum"];

/** The choice with which the edit dialog opens. With `default`, added replicas get `quorum`. */
export function initialConsistency(
  { replicationFactor, consistency }: Pick<StreamInfo, "replicationFactor" | "consistency">,
): string {
  return replicationFactor === 1 ? "default" : consistency;
}

/** The setting that a request carries for `choice`. */
export function namedConsistency(choice: string): { readonly consistency?: Consistency } {
  return choice === "default" ? {} : { consistency: choice as Consistency };
}
