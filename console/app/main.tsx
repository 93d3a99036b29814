// The page's entry point: signs in, then shows the shell.

import { type JSX, render } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import {
  forget,
  forgetAll,
  type Login,
  redeemLink,
  remember,
  remembered,
} from "./session/login.ts";
import { Session } from "./session/session.ts";
import { SignInPage } from "./session/sign_in_page.tsx";
import { Shell } from "./shell.tsx";
import { Loading } from "./ui/states.tsx";
import { applyTheme, savedTheme } from "./ui/theme.ts";

function App(): JSX.Element {
  // `undefined`: it is not known yet whether the user is signed in.
  const [session, setSession] = useState<Session | null>();
  const [reason, setReason] = useState<string | null>(null);
  const current = useRef<Login | null>(null);
  const signOuts = useMemo(() => new BroadcastChannel("felix.sign-out"), []);
  const end = (login: Login | null, why: string | null): void => {
    if (login === null) return;
    forget(login);
    // A request of an earlier login may fail after this tab has signed in again.
    if (login !== current.current) return;
    current.current = null;
    setReason(why);
    setSession(null);
  };
  const signOut = (): void => {
    end(current.current, null);
    forgetAll();
    signOuts.postMessage(null);
  };
  const signIn = async (login: Login): Promise<void> => {
    const opened = await Session.open(login, (why) => end(login, why));
    remember(login);
    current.current = login;
    setSession(opened);
  };
  const resume = async (): Promise<void> => {
    try {
      const login = await redeemLink() ?? remembered();
      if (login === null) setSession(null);
      else await signIn(login);
    } catch (error) {
      setReason((error as Error).message);
      setSession(null);
    }
  };
  useEffect(() => {
    void resume();
    signOuts.onmessage = () => end(current.current, "You signed out in another tab.");
    // Also sign in on a fragment change: a sign-in link pasted into an open tab causes no reload.
    addEventListener("hashchange", () => location.hash.startsWith("#code=") && resume());
  }, []);
  useEffect(() => () => session?.close(), [session]);

  if (session === undefined) return <Loading />;
  if (session === null) return <SignInPage reason={reason} signIn={signIn} />;
  return <Shell session={session} signOut={signOut} />;
}

applyTheme(savedTheme());
const root = document.getElementById("app")!;
root.replaceChildren();
render(<App />, root);
