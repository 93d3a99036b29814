// A button for a mutating action. It asks for confirmation in a dialog that shows the equivalent
// command. On an error, the dialog stays open with the user's input.

import { InvalidArgumentError } from "@felix/client/errors";
import type { OfferedWord } from "@felix/client/internal";
import type { JSX } from "preact";
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { useScope } from "../scope.ts";
import type { Need } from "../session/permissions.ts";
import { Problem } from "./states.tsx";

/** One input of a dialog. */
export interface Field {
  readonly label: string;
  /** The input type; by default one line of text. `count` is an integer from 1, `whole` from 0. */
  readonly kind?: "count" | "whole" | "integer" | "lines" | readonly string[];
  readonly initial?: string | number | null;
  readonly isOptional?: boolean;
  readonly hint?: string;
}

/** Props of `Action`. `Name` is the union of its field names. */
export interface ActionProps<Name extends string> {
  /** The label of the button, and of the dialog's confirm button. */
  readonly label: string;
  readonly title: string;
  /** The button is shown only to a user who has all of these permissions. */
  readonly needs: readonly Need[];
  readonly tone?: "primary" | "danger";
  /** Describes the consequences, in the dialog. */
  readonly effect?: string;
  readonly fields?: Readonly<Record<Name, Field>>;
  /** The `felix` command that does the same. */
  readonly command: (values: Record<NoInfer<Name>, string>) => string;
  /** Resolves to the message that reports success. */
  readonly run: (values: Record<NoInfer<Name>, string>) => Promise<string>;
  readonly onDone: () => void;
}

/** A flag and its value, or nothing if the field is empty. */
export function flag(name: string, value: string): OfferedWord {
  return { [name]: value !== "" && value };
}

/** Rejects the user's input in a dialog. @throws {InvalidArgumentError} always */
export function refuseInput(message: string): never {
  throw new InvalidArgumentError({ message, operation: "console" });
}

/** The button and its dialog. */
export function Action<Name extends string = never>(props: ActionProps<Name>): JSX.Element | null {
  const [isOpen, setOpen] = useState(false);
  if (!props.needs.every(useScope().can)) return null;
  return (
    <>
      <button type="button" class={props.tone} onClick={() => setOpen(true)}>{props.label}</button>
      {isOpen && <Dialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

function Dialog<Name extends string>(
  props: ActionProps<Name> & { onClose: () => void },
): JSX.Element {
  const { label, title, tone, effect, command, run, onDone, onClose } = props;
  const fields = Object.entries<Field>(props.fields ?? {});
  const { notify } = useScope();
  const id = useId();
  const dialog = useRef<HTMLDialogElement>(null);
  const [values, setValues] = useState(() =>
    Object.fromEntries(fields.map(([name, { initial }]) => [name, `${initial ?? ""}`])) as Record<
      Name,
      string
    >
  );
  const [state, setState] = useState<Error | "idle" | "busy">("idle");
  useLayoutEffect(() => dialog.current!.showModal(), []);
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    setState("busy");
    try {
      notify(await run(values));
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
                value={values[name as Name]}
                set={(value) => setValues((last) => ({ ...last, [name]: value }))}
              />
            ))}
          </div>
        )}
        <div class="field">
          <small>Equivalent command</small>
          <code class="command">{command(values)}</code>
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
      {kind === undefined && <input {...common} autocomplete="off" spellcheck={false} />}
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
