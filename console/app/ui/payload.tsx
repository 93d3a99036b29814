// Payloads and values. Rule: they are only ever text nodes, and a long one starts folded.

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { type PayloadFormat, payloadText, size } from "./format.ts";

const MAX_BYTES = 64 * 1024;
const FOLDED_FROM = 600;
const SUMMARY_LENGTH = 100;
const FORMATS = { text: "Text", json: "JSON", hex: "Hex" } as const;

/** The chosen format, and the control that changes it. */
export function useFormat(): [PayloadFormat, JSX.Element] {
  const [format, setFormat] = useState<PayloadFormat>("text");
  const control = (
    <select
      aria-label="Format"
      value={format}
      onChange={({ currentTarget }) => setFormat(currentTarget.value as PayloadFormat)}
    >
      {Object.entries(FORMATS).map(([value, label]) => (
        <option key={value} value={value}>{label}</option>
      ))}
    </select>
  );
  return [format, control];
}

/** Bytes in a format. */
export function Payload(
  { bytes, format }: { bytes: Uint8Array | undefined; format: PayloadFormat },
): JSX.Element {
  const isCut = (bytes?.length ?? 0) > MAX_BYTES;
  const text = useMemo(
    () => bytes ? payloadText(bytes.subarray(0, MAX_BYTES), format, isCut) : "",
    [bytes, format],
  );
  if (text === "") return <span class="muted">{bytes ? "empty" : "–"}</span>;
  if (text.length < FOLDED_FROM) return <pre>{text}</pre>;
  return (
    <details>
      <summary>
        <span class="mono">{text.slice(0, SUMMARY_LENGTH)}…</span>{" "}
        <small>{size(bytes!.length)}</small>
      </summary>
      <pre>{text}</pre>
      {isCut && <small>Only the first {size(MAX_BYTES)} are shown.</small>}
    </details>
  );
}
