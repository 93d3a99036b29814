// Cluster problems that the control plane detects (spec/controlplane.md §7.9).

/** A cluster condition that needs an operator's attention. */
export interface Finding {
  /** A stable name, such as `disk_full`. Later releases add codes. */
  readonly code: string;
  /**
   * `critical`: part of the service is unavailable. `warning`: stopping a machine is unsafe, or
   * soon will be. `notice`: nothing has failed.
   */
  readonly severity: "critical" | "warning" | "notice";
  /** Description of the problem. */
  readonly problem: string;
  /** The recommended action. */
  readonly advice: string;
  /** A command that helps to resolve the problem. */
  readonly command?: string;
  /** The affected broker. */
  readonly nodeId?: string;
  /** The affected machine. */
  readonly host?: string;
}
