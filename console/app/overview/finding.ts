// An entry of the overview's "Needs attention" list. Every finding has a remedy.

/** One thing that is wrong. */
export interface Finding {
  readonly kind: string;
  /** `plain`: a notice; nothing has failed. */
  readonly tone: "bad" | "warn" | "plain";
  readonly text: string;
  readonly href: string;
  readonly remedy: string;
  readonly command?: string;
}
