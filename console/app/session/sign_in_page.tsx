// The page for a user who is not signed in.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Prose } from "../ui/states.tsx";
import { type Login, parseLogin } from "./login.ts";

/** The sign-in form. `reason` explains why the last session ended or a link failed. */
export function SignInPage(
  { reason, signIn }: { reason: string | null; signIn: (login: Login) => Promise<void> },
): JSX.Element {
  const [text, setText] = useState("");
  const [problem, setProblem] = useState<string | null>(null);
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    try {
      await signIn(parseLogin(text, Date.now()));
    } catch (error) {
      setProblem((error as Error).message);
    }
  };
  const shown = problem ?? reason;
  return (
    <main class="sign-in">
      <form class="card stack" onSubmit={submit}>
        <div class="brand">
          <img src="icon.svg" alt="" width={28} height={28} />Felix
        </div>
        <h1>Sign in</h1>
        {shown !== null && (
          <div class="problem bad" role="alert">
            <Prose text={shown} />
          </div>
        )}
        <div class="field">
          <label for="login">Credentials file or tokens</label>
          <textarea
            id="login"
            rows={6}
            required
            autocomplete="off"
            spellcheck={false}
            onInput={({ currentTarget }) => setText(currentTarget.value)}
          />
          <small>
            Paste a credentials file, or one token for brokers and one for the control plane. This
            tab stores them until you close it.
          </small>
        </div>
        <button type="submit" class="primary">Sign in</button>
        <div class="muted">
          <Prose text="Or open the one-time link that `felix dev` or `felix console` prints." />
        </div>
      </form>
    </main>
  );
}
