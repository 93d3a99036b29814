// The tenant's credentials. Rule: a new secret is held only by the view that shows it; it is never
// stored, and never part of a URL, a command or a message.

import type { CredentialInfo, IssuedCredential } from "@felix/client/admin";
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { useScope } from "../scope.ts";
import { Action } from "../ui/action.tsx";
import { CATALOG_REFRESH_MS } from "../ui/catalog.tsx";
import { time } from "../ui/format.ts";
import { Card } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded, Prose } from "../ui/states.tsx";
import { PagedTable } from "../ui/table.tsx";
import { TOKENS_LAST } from "./access.tsx";

/** Lists the credentials, below any secrets that were just issued. */
export function Credentials(): JSX.Element {
  const { admin, tenant, namespace, command } = useScope();
  const all = useQuery(() => Array.fromAsync(admin.credentials.list()), [], CATALOG_REFRESH_MS);
  const [issued, setIssued] = useState<readonly IssuedCredential[]>([]);
  const hide = (name: string) =>
    setIssued((shown) => shown.filter(({ credential }) => credential.name !== name));
  const show = (next: IssuedCredential): void => {
    hide(next.credential.name);
    setIssued((shown) => [next, ...shown]);
  };
  const create = all.data && (
    <Action
      label="Create credential"
      needs={[["rbac.policy.manage"]]}
      title="Create a credential"
      fields={{
        name: { label: "Name" },
        permissions: {
          label: "Permissions",
          kind: "lines",
          hint: `One on each line, as stream.publish:stream:${tenant}/${namespace}/orders`,
        },
      }}
      command={({ name, permissions }) =>
        command(
          "credential",
          "create",
          name,
          ...linesOf(permissions).map((allow) => ({ allow })),
        )}
      run={async ({ name, permissions }) => {
        show(await admin.credentials.create({ name, permissions: linesOf(permissions) }));
        return `Created ${name}`;
      }}
      onDone={all.reload}
    />
  );
  const actions = ({ name }: CredentialInfo) => (
    <>
      <Action
        label="Rotate"
        needs={[["rbac.policy.manage"]]}
        title={`Rotate the secret of ${name}?`}
        effect={`The old secret stops working after the grace period. ${TOKENS_LAST}`}
        fields={{ grace: { label: "Grace period in seconds", kind: "whole", initial: 3600 } }}
        command={({ grace }) => command("credential", "rotate", name, { "grace-seconds": grace })}
        run={async ({ grace }) => {
          show(await admin.credentials.rotate(name, { graceSeconds: Number(grace) }));
          return `Rotated ${name}`;
        }}
        onDone={all.reload}
      />
      <Action
        label="Revoke"
        needs={[["rbac.policy.manage"]]}
        title={`Revoke ${name}?`}
        tone="danger"
        effect={`Its secret stops working. ${TOKENS_LAST}`}
        command={() => command("credential", "delete", name, { yes: true })}
        run={async () => {
          await admin.credentials.delete(name);
          hide(name);
          return `Revoked ${name}`;
        }}
        onDone={all.reload}
      />
    </>
  );
  const empty = (
    <Empty
      title="No credentials"
      advice="A credential gives an application access without an identity provider."
    />
  );
  return (
    <>
      {issued.map((each) => (
        <Secret
          key={each.secret}
          issued={each}
          onHide={() => hide(each.credential.name)}
        />
      ))}
      <Card title="Credentials" tools={create}>
        <Loaded query={all}>
          {(rows) => (
            <PagedTable
              label="Credentials"
              rows={rows}
              rowKey={({ name }) => name}
              textOf={({ name, permissions }) => [name, ...permissions].join(" ")}
              empty={empty}
              columns={[
                ["Name", ({ name }) => name],
                ["Permissions", ({ permissions }) => <pre>{permissions.join("\n")}</pre>, "wide"],
                ["Secret issued", issuedAt],
                ["Actions", actions, "actions"],
              ]}
            />
          )}
        </Loaded>
      </Card>
    </>
  );
}

function Secret({ issued, onHide }: { issued: IssuedCredential; onHide: () => void }): JSX.Element {
  const { tenant, namespace } = useScope();
  const { credential: { name }, secret, brokers } = issued;
  const body = useRef<HTMLDivElement>(null);
  useEffect(() => void body.current!.scrollIntoView({ block: "center" }), []);
  const advice = "Copy it now: it is shown only once. It signs in to the console as it is. For " +
    "an application's credentials file, add `controlPlanes` and `ca` from your own.";
  return (
    <Card title={`Secret of ${name}`} tools={<button type="button" onClick={onHide}>Hide</button>}>
      <div class="note stack" ref={body}>
        <Prose text={advice} />
        <code class="command">
          {JSON.stringify({ name, secret, tenant, namespace, brokers }, null, 2)}
        </code>
      </div>
    </Card>
  );
}

function issuedAt({ createdAtMillis, rotatedAtMillis }: CredentialInfo): string {
  return time(new Date(rotatedAtMillis ?? createdAtMillis));
}

function linesOf(text: string): string[] {
  return text.split("\n").map((line) => line.trim()).filter((line) => line !== "");
}
