// A button for a mutating action. It asks for confirmation in a dialog that shows the equivalent
// command. On an error, the dialog stays open with the user's input. Rule: a dialog keeps the
// props with which it was opened, so no refresh closes it or alters what counts as a change.

import { InvalidArgumentError } from "@felix/client/errors";
import type { OfferedWord } from "@felix/client/internal";
import type { ComponentChildren, JSX } from "preact";
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { useScope } from "../scope.ts";
import type { Need } from "../session/permissions.ts";
import { Problem } from "./states.tsx";

/** One input of a dialog. */
export interface Field {
  readonly label: string;
  /**
   * The input type; by default one line of text. `name` is trimmed. `count` is an integer from 1,
   * `whole` from 0.
   */
  readonly kind?: "name" | "count" | "whole" | "integer" | "lines" | readonly string[];
  readonly initial?: string | number | null;
  readonly isOptional?: boolean;
  readonly hint?: string;
}

/** The text of each field. */
export type Values<Name extends string> = Readonly<Record<Name, string>>;

/** Props of `Action`. `Name` is the union of its field names. */
export interface ActionProps<Name extends string> {
  /** The label of the button, and of the dialog's confirm button. */
  readonly label: string;
  readonly title: string;
  /** The button is shown only to a user who has all of these permissions. */
  readonly needs: readonly Need[];
  readonly tone?: "primary" | "danger";
  /** Describes the consequences, in the dialog. */
  readonly effect?: ComponentChildren;
  readonly fields?: Readonly<Partial<Record<Name, Field>>>;
  /**
   * Whether the fields show stored settings. `run` then sends only the `changed` ones, and is not
   * called if there are none.
   */
  readonly isEdit?: boolean;
  /** The `felix` command that does the same. */
  readonly command: (
    values: Values<NoInfer<Name>>,
    changed: Partial<Values<NoInfer<Name>>>,
  ) => string;
  /** Resolves to the message that reports success. */
  readonly run: (
    values: Values<NoInfer<Name>>,
    changed: Partial<Values<NoInfer<Name>>>,
  ) => Promise<string>;
  readonly onDone: () => void;
}

/** A flag and its value, or nothing if the field is empty. */
export function flag(name: string, value: string | undefined): OfferedWord {
  return { [name]: value !== "" && value };
}

/** The lines of a field that are not blank, trimmed. */
export function linesOf(text: string): string[] {
  return text.split("\n").map((line) => line.trim()).filter((line) => line !== "");
}

/** Rejects the user's input in a dialog. @throws {InvalidArgumentError} always */
export function refuseInput(message: string): never {
  throw new InvalidArgumentError({ message, operation: "console" });
}

/** The button and its dialog. */
export function Action<Name extends string = never>(props: ActionProps<Name>): JSX.Element | null {
  const { can, showDialog } = useScope();
  if (!props.needs.every(can)) return null;
  const open = () => showDialog((close) => <Dialog {...props} onClose={close} />);
  return <button type="button" class={props.tone} onClick={open}>{props.label}</button>;
}

function Dialog<Name extends string>(
  props: ActionProps<Name> & { onClose: () => void },
): JSX.Element {
  const { label, title, tone, effect, isEdit, command, run, onDone, onClose } = props;
  const fields = Object.entries(props.fields ?? {}) as [Name, Field][];
  const { notify } = useScope();
  const id = useId();
  const dialog = useRef<HTMLDialogElement>(null);
  const [typed, setTyped] = useState<Readonly<Record<string, string>>>({});
  const values = {} as Record<Name, string>;
  const changed: Partial<Record<Name, string>> = {};
  for (const [name, field] of fields) {
    const text = typed[name] ?? initialOf(field);
    const value = field.kind === "name" ? text.trim() : text;
    values[name] = value;
    if (value !== initialOf(field)) changed[name] = value;
  }
  const [state, setState] = useState<Error | "idle" | "busy">("idle");
  useLayoutEffect(() => dialog.current!.showModal(), []);
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    setState("busy");
    try {
      const isUnchanged = isEdit && Object.keys(changed).length === 0;
      notify(isUnchanged ? "Nothing was changed" : await run(values, changed));
      dialog.current?.close();
      onDone();
    } catch (error) {
      setState(error as Error);
    }
  };
  return (
    <dialog ref={dialog} aria-labelledby={id} onClose={onClose}>
      <form class="stack" onSubmit={submit}>
        <h2 id={id}>{title}</h2>
        {effect !== undefined && <p>{effect}</p>}
        {fields.length > 0 && (
          <div class="fields">
            {fields.map(([name, field]) => (
              <Input
                key={name}
                field={field}
                value={typed[name] ?? initialOf(field)}
                set={(value) => setTyped((last) => ({ ...last, [name]: value }))}
              />
            ))}
          </div>
        )}
        <div class="field">
          <small>Equivalent command</small>
          <code class="command">{command(values, changed)}</code>
        </div>
        {state instanceof Error && <Problem error={state} />}
        <div class="row end">
          <button type="button" onClick={() => dialog.current!.close()}>Close</button>
          <button type="submit" class={tone ?? "primary"} disabled={state === "busy"}>
            {label}
          </button>
        </div>
      </form>
    </dialog>
  );
}

function initialOf({ initial }: Field): string {
  return `${initial ?? ""}`;
}

function Input(
  { field, value, set }: { field: Field; value: string; set: (value: string) => void },
): JSX.Element {
  const { label, kind, isOptional = false, hint } = field;
  const id = useId();
  const common = {
    id,
    value,
    required: !isOptional,
    onInput: ({ currentTarget }: { currentTarget: { value: string } }) => set(currentTarget.value),
  };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {(kind === undefined || kind === "name") && (
        <input {...common} autocomplete="off" spellcheck={false} />
      )}
      {kind === "count" && <input {...common} type="number" min={1} />}
      {kind === "whole" && <input {...common} type="number" min={0} />}
      {kind === "integer" && <input {...common} type="number" />}
      {kind === "lines" && <textarea {...common} rows={5} spellcheck={false} />}
      {typeof kind === "object" && (
        <select {...common}>{kind.map((choice) => <option key={choice}>{choice}</option>)}</select>
      )}
      {hint !== undefined && <small>{hint}</small>}
    </div>
  );
}
