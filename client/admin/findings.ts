// Cluster problems that the control plane detects (spec/controlplane.md §7.9).

/** A cluster condition that needs an operator's attention. */
export interface Finding {
  /** A stable name, such as `disk_full`. Later releases add codes. */
  readonly code: string;
  /**
   * `critical`: something is not served. `warning`: stopping a machine is not safe, or soon will
   * not be. `notice`: nothing has failed.
   */
  readonly severity: "critical" | "warning" | "notice";
  /** Description of the problem. */
  readonly problem: string;
  /** The recommended action. */
  readonly advice: string;
  /** A command that helps. */
  readonly command?: string;
  /** The broker that it is about. */
  readonly nodeId?: string;
  /** The machine that it is about. */
  readonly host?: string;
}
