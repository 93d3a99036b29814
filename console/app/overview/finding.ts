// An entry of the overview's lists "Needs attention" and "Notices". Every finding has a remedy.

/** A problem shown on the overview page. */
export interface Finding {
  readonly kind: string;
  /** Severity. `plain` is a notice: nothing has failed. */
  readonly tone: "bad" | "warn" | "plain";
  readonly text: string;
  readonly href: string;
  readonly remedy: string;
  readonly command?: string;
}
