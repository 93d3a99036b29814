// Context for every page: the clients, bound to the current namespace.

import type { FelixClient, NamespaceView } from "@felix/client";
import type { AdminClient } from "@felix/client/admin";
import type { OfferedWord } from "@felix/client/internal";
import { type Context, createContext } from "preact";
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
}

/** The Preact context through which the app shell provides the `Scope`. */
export const ScopeContext: Context<Scope | null> = createContext<Scope | null>(null);

export function useScope(): Scope {
  return useContext(ScopeContext)!;
}
