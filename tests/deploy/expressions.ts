// Checks that the metric names and labels in a PromQL expression exist on real metrics pages. An
// expression that would match nothing is reported.

interface Sample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** One condition on a label, as `phase="fencing"`. */
interface Condition {
  readonly label: string;
  readonly operator: string;
  readonly value: string;
}

/** Labels that Prometheus or Grafana adds. */
const FROM_OUTSIDE = new Set(["instance", "job", "cluster", "namespace"]);
const SELECTOR = /\b((?:felix|process)_\w+)(?:\{([^}]*)\})?/g;
const CONDITION = /(\w+)\s*(=~|!~|!=|=)\s*"([^"]*)"/g;

export function samplesOf(page: string): Sample[] {
  return [...page.matchAll(/^(\w+)(?:\{(.*)\})? \S+$/gm)].map(([, name, labels = ""]) => ({
    name: name!,
    labels: Object.fromEntries(conditionsIn(labels).map(({ label, value }) => [label, value])),
  }));
}

function conditionsIn(text: string): Condition[] {
  return [...text.matchAll(CONDITION)].map(([, label, operator, value]) => ({
    label: label!,
    operator: operator!,
    value: value!,
  }));
}

function holds({ label, operator, value }: Condition, { labels }: Sample): boolean {
  const isEqual = operator.endsWith("~")
    ? new RegExp(`^(?:${value})$`).test(labels[label] ?? "")
    : labels[label] === value;
  return operator.startsWith("!") ? label in labels && !isEqual : isEqual;
}

/** The labels that an expression aggregates by. */
function groupedBy(expression: string): string[] {
  return [...expression.matchAll(/\bby\s*\(([^)]*)\)/g)].flatMap(([, labels]) =>
    labels!.split(",").map((label) => label.trim())
  );
}

/** Lists why `expression` would not match `samples`. `shown` is the labels that its legend uses. */
export function faultsOf(
  expression: string,
  samples: readonly Sample[],
  shown: readonly string[] = [],
): string[] {
  const selectors = [...expression.matchAll(SELECTOR)];
  if (selectors.length === 0) return [`${expression}: names no metric`];
  const labels = [...groupedBy(expression), ...shown];
  return selectors.flatMap(({ 0: selector, 1: name, 2: text = "", index }) => {
    // In a PromQL join each side has its own labels, so use the `by` clause before this selector.
    const own = /\bgroup_(left|right)\b/.test(expression)
      ? groupedBy(expression.slice(expression.lastIndexOf(" by ", index), index))
      : labels;
    const conditions = conditionsIn(text).filter(({ label }) => !FROM_OUTSIDE.has(label));
    const found = samples.filter((sample) =>
      sample.name === name && conditions.every((condition) => holds(condition, sample))
    );
    if (found.length === 0) return [`${expression}: no server has ${selector}`];
    return own
      .filter((label) =>
        !FROM_OUTSIDE.has(label) && !found.some((sample) => label in sample.labels)
      )
      .map((label) => `${expression}: ${name} has no label ${label}`);
  });
}
