// Context for every page: the clients, bound to the current namespace.

import type { FelixClient, NamespaceView } from "@felix/client";
import type { AdminClient, IssuedCredential } from "@felix/client/admin";
import type { OfferedWord } from "@felix/client/internal";
import { type Context, createContext, type JSX } from "preact";
import { useContext } from "preact/hooks";
import type { Need } from "./session/permissions.ts";

/** One namespace, as the user sees it. */
export interface Scope {
  readonly tenant: string;
  readonly namespace: string;
  readonly admin: AdminClient;
  readonly client: () => Promise<FelixClient>;
  /** Resolves to the broker client for this namespace's streams, queues and caches. */
  readonly data: () => Promise<NamespaceView>;
  /** Builds the URL fragment of a page in this namespace. */
  readonly link: (...parts: readonly string[]) => string;
  /** The `felix` command with these arguments, for this namespace. */
  readonly command: (...words: readonly OfferedWord[]) => string;
  /** Whether the user has a permission here; `false` until the tokens are known. */
  readonly can: (need: Need) => boolean;
  /** Shows a short message. */
  readonly notify: (message: string) => void;
  /** Shows a dialog until it calls `close`, whatever becomes of the view that opened it. */
  readonly showDialog: (render: (close: () => void) => JSX.Element) => void;
  /** Shows the new secret of the credential `name` until the user hides it; `null` hides it. */
  readonly showSecret: (name: string, issued: IssuedCredential | null) => void;
  /** The filters and position in the URL. `setParameters` changes them. */
  readonly parameters: URLSearchParams;
  /** Whether the last check reached no broker. */
  readonly isDisconnected: boolean;
}

/** The Preact context through which the app shell provides the `Scope`. */
export const ScopeContext: Context<Scope | null> = createContext<Scope | null>(null);

export function useScope(): Scope {
  return useContext(ScopeContext)!;
}
