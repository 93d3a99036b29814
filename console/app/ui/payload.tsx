// Displays payloads. Rule: they are rendered only as text nodes, and long ones start collapsed.

import type { ComponentChildren, JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { isJson, oneLine, type PayloadFormat, payloadText, size } from "./format.ts";

const MAX_BYTES = 64 * 1024;
const FOLDED_FROM = 600;
const SUMMARY_LENGTH = 100;
/** Matches a JSON key, a string, or a number or literal. */
const JSON_TOKEN = /("(?:[^"\\]|\\.)*"(?=:))|("(?:[^"\\]|\\.)*"?)|([\w.+-]+)/;
const TOKEN_CLASSES = [undefined, "json-name", "json-string", "json-literal"];
const FORMATS = { auto: "Auto", text: "Text", json: "JSON", hex: "Hex" } as const;

/** The chosen format, and the control that changes it. */
export function useFormat(): [PayloadFormat, JSX.Element] {
  const [format, setFormat] = useState<PayloadFormat>("auto");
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

/** Renders a payload. `isPreview`: `bytes` is only its start. `isOpen`: never collapse it. */
export function Payload({ bytes, format = "auto", isPreview = false, isOpen = false }: {
  bytes: Uint8Array | undefined;
  format?: PayloadFormat;
  isPreview?: boolean;
  isOpen?: boolean;
}): JSX.Element {
  const [isUnfolded, setUnfolded] = useState(false);
  const isCut = isPreview || (bytes?.length ?? 0) > MAX_BYTES;
  const [text, show] = useMemo(() => {
    const text = bytes ? payloadText(bytes.subarray(0, MAX_BYTES), format, isCut) : "";
    const isColored = (format === "auto" || format === "json") && isJson(text, isCut);
    return [text, isColored ? colored : undefined];
  }, [bytes, format]);
  if (text === "") return <span class="muted">{bytes ? "empty" : "–"}</span>;
  const whole = () => (
    <>
      <pre
        class="payload"
        tabIndex={text.length < SUMMARY_LENGTH ? undefined : 0}
      >{show?.(text) ?? text}</pre>
      {isCut && <small>Only the first {size(Math.min(bytes!.length, MAX_BYTES))} are shown.</small>}
      {isCut && !isPreview && (
        <button type="button" onClick={() => download(bytes!)}>Download</button>
      )}
    </>
  );
  if (isOpen) return whole();
  const line = show ? oneLine(text) : text;
  const [short, limit] = format === "auto" ? [line, SUMMARY_LENGTH] : [text, FOLDED_FROM];
  if (short.length < limit && !isCut) return <pre>{show?.(short) ?? short}</pre>;
  const start = line.slice(0, SUMMARY_LENGTH);
  return (
    <details onToggle={({ currentTarget }) => setUnfolded(currentTarget.open)}>
      <summary>
        <span class="mono">{show?.(start) ?? start}…</span>{" "}
        {!isPreview && <small>{size(bytes!.length)}</small>}
      </summary>
      {isUnfolded && whole()}
    </details>
  );
}

function download(bytes: Uint8Array): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([bytes.slice()], { type: "application/octet-stream" }));
  link.download = "payload.bin";
  link.click();
  URL.revokeObjectURL(link.href);
}

function colored(json: string): ComponentChildren {
  return json.split(JSON_TOKEN).map((part, at) => {
    const name = TOKEN_CLASSES[at % TOKEN_CLASSES.length];
    return part && name ? <span key={at} class={name}>{part}</span> : part;
  });
}
