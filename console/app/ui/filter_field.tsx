// A field whose text selects what a view shows. Rule: once the user has left the field or pressed
// Enter, it shows the text that is applied.

import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";

/** Calls `apply` on Enter, on leaving the field, and when it is emptied. */
export function FilterField({ label, placeholder, type = "search", value, apply }: {
  label: string;
  placeholder?: string;
  type?: "search" | "number" | "datetime-local";
  value: string;
  apply: (text: string) => void;
}): JSX.Element {
  const [draft, setDraft] = useState(value);
  useLayoutEffect(() => setDraft(value), [value]);
  return (
    <input
      type={type as "search"}
      aria-label={label}
      placeholder={placeholder}
      min={type === "number" ? 0 : undefined}
      value={draft}
      onInput={({ currentTarget }) => {
        setDraft(currentTarget.value);
        if (currentTarget.value === "") apply("");
      }}
      onChange={({ currentTarget }) => apply(currentTarget.value)}
    />
  );
}
