// The layout around every page: navigation, namespace, connection state and notifications.

import type { IssuedCredential } from "@felix/client/admin";
import { UnsupportedError } from "@felix/client/errors";
import { Fragment, type JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { offeredCommand } from "@felix/client/internal";
import { Secret } from "./cluster/secret.tsx";
import { PAGES } from "./pages.ts";
import { href, parseRoute, type Route } from "./route.ts";
import { type Scope, ScopeContext, useScope } from "./scope.ts";
import { allows } from "./session/permissions.ts";
import type { Session } from "./session/session.ts";
import { diagnose } from "./ui/diagnosis.ts";
import { useFocusRecovery } from "./ui/focus.ts";
import { Badge, Heading } from "./ui/layout.tsx";
import { type Query, useQuery } from "./ui/query.ts";
import { Empty, Problem } from "./ui/states.tsx";
import { applyTheme, savedTheme, type Theme, THEMES } from "./ui/theme.ts";

const MESSAGE_MS = 6000;

/** The console of a signed-in user. */
export function Shell(
  { session, signOut }: { session: Session; signOut: () => void },
): JSX.Element {
  const route = useRoute(session.namespace);
  const [messages, setMessages] = useState<readonly string[]>([]);
  const [dialog, setDialog] = useState<JSX.Element | null>(null);
  const [secrets, setSecrets] = useState<readonly IssuedCredential[]>([]);
  const { namespace, parameters } = route;
  const granted = useQuery(() => session.granted(), [session], 60_000).data;
  const clients = useMemo((): Omit<Scope, "can" | "parameters" | "isDisconnected"> => {
    const notify = (message: string): void => {
      setMessages((shown) => [...shown, message]);
      setTimeout(() => setMessages((shown) => shown.slice(1)), MESSAGE_MS);
    };
    return {
      tenant: session.tenant,
      namespace,
      admin: session.admin(namespace, notify),
      client: () => session.client(),
      data: async () => (await session.client()).namespace(namespace),
      link: (...parts) => href(namespace, ...parts),
      command: (...words) => offeredCommand([...words, { tenant: session.tenant, namespace }]),
      notify,
      showDialog(render) {
        const close = () => setDialog((shown) => shown === opened ? null : shown);
        const opened = <Fragment key={performance.now()}>{render(close)}</Fragment>;
        setDialog(opened);
      },
      showSecret(name, issued) {
        setSecrets((shown) => shown.filter(({ credential }) => credential.name !== name));
        if (issued !== null) setSecrets((shown) => [issued, ...shown]);
      },
    };
  }, [session, namespace]);
  const connection = useQuery(() => checkConnection(session), [session], 3000);
  const isDisconnected = connection.error !== undefined &&
    diagnose(connection.error).kind !== "forbidden";
  const scope = useMemo((): Scope => ({
    ...clients,
    can: (need) => granted !== undefined && allows(granted, clients, need),
    parameters,
    isDisconnected,
  }), [clients, granted, parameters, isDisconnected]);
  const page = PAGES.find(({ path }) => path === route.page);
  useEffect(() => {
    document.title = [route.rest[0], page?.title, "Felix"].filter(Boolean).join(" · ");
  }, [page, route.rest[0]]);
  useFocusRecovery();

  return (
    <ScopeContext.Provider value={scope}>
      <div class="shell">
        <header class="side">
          <div class="brand">
            <img src="icon.svg" alt="" width={28} height={28} />Felix
          </div>
          <NamespaceField page={route.page} />
          <nav aria-label="Pages">
            {PAGES.map(({ path, title, icon }) => (
              <a
                key={path}
                href={scope.link(path)}
                aria-current={path === route.page ? "page" : undefined}
              >
                <svg viewBox="0 0 24 24" aria-hidden="true">
                  <path d={icon} />
                </svg>
                {title}
              </a>
            ))}
          </nav>
          <div class="account">
            <ConnectionBadge connection={connection} />
            <small>{session.subject} in {session.tenant}</small>
            <div class="row">
              <ThemeSelect />
              <button type="button" onClick={signOut}>Sign out</button>
            </div>
          </div>
        </header>
        <main class="stack" key={href(namespace, route.page, route.rest[0] ?? "")}>
          {isDisconnected && <Problem error={connection.error!} />}
          {secrets.map((issued) => (
            <Secret
              key={issued.secret}
              issued={issued}
              onHide={() => scope.showSecret(issued.credential.name, null)}
            />
          ))}
          {page === undefined ? <NoSuchPage /> : <page.View rest={route.rest} />}
        </main>
        {dialog}
        <div class="toast" role="status">
          {messages.map((message, at) => <p key={at}>{message}</p>)}
        </div>
      </div>
    </ScopeContext.Provider>
  );
}

function useRoute(defaultNamespace: string): Route {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const changed = () => setHash(location.hash);
    changed();
    addEventListener("hashchange", changed);
    return () => removeEventListener("hashchange", changed);
  }, []);
  return useMemo(() => parseRoute(hash, defaultNamespace), [hash, defaultNamespace]);
}

/**
 * Checks that a broker is reachable by asking for the topology. A standalone broker responds with
 * `UnsupportedError`, which counts as success.
 */
async function checkConnection(session: Session): Promise<true> {
  await (await session.client()).refreshTopology().catch((error) => {
    if (!(error instanceof UnsupportedError)) throw error;
  });
  return true;
}

function ConnectionBadge({ connection }: { connection: Query<true> }): JSX.Element {
  const { data, error } = connection;
  if (!error) return data ? <Badge tone="good">Connected</Badge> : <Badge>Connecting</Badge>;
  return diagnose(error).kind === "disconnected"
    ? <Badge tone="bad">Disconnected</Badge>
    : <Badge tone="warn">No broker access</Badge>;
}

/**
 * The namespace selector. It is a text field with suggestions, since a token may have access to a
 * namespace that it cannot list.
 */
function NamespaceField({ page }: { page: string }): JSX.Element {
  const { admin, namespace } = useScope();
  const { data = [] } = useQuery(() => Array.fromAsync(admin.namespaces.list()), [admin], 60_000);
  return (
    <div class="field">
      <label for="namespace">Namespace</label>
      <input
        id="namespace"
        key={namespace}
        list="namespaces"
        defaultValue={namespace}
        onChange={({ currentTarget }) => location.hash = href(currentTarget.value.trim(), page)}
      />
      <datalist id="namespaces">
        {data.map((each) => <option key={each.namespace} value={each.namespace} />)}
      </datalist>
    </div>
  );
}

function ThemeSelect(): JSX.Element {
  return (
    <select
      aria-label="Theme"
      onChange={({ currentTarget }) => applyTheme(currentTarget.value as Theme)}
    >
      {Object.entries(THEMES).map(([value, label]) => (
        <option key={value} value={value} selected={value === savedTheme()}>{label}</option>
      ))}
    </select>
  );
}

function NoSuchPage(): JSX.Element {
  return (
    <>
      <Heading title="Not found" />
      <Empty title="There is no such page" advice="Choose one in the navigation." />
    </>
  );
}
