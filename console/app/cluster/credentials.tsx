// The tenant's credentials: create, rotate and revoke.

import type { CredentialInfo } from "@felix/client/admin";
import { permissionsOf } from "@felix/client/internal";
import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { Action, linesOf } from "../ui/action.tsx";
import { CATALOG_REFRESH_MS } from "../ui/catalog.tsx";
import { time } from "../ui/format.ts";
import { Card } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/table.tsx";

/** Lists the credentials. */
export function Credentials(): JSX.Element {
  const { admin, tenant, namespace, command, showSecret } = useScope();
  const all = useQuery(() => Array.fromAsync(admin.credentials.list()), [], CATALOG_REFRESH_MS);
  const create = all.data && (
    <Action
      label="Create credential"
      needs={[["rbac.policy.manage"]]}
      title="Create a credential"
      fields={{
        name: { label: "Name", kind: "name" },
        permissions: {
          label: "Permissions",
          kind: "lines",
          hint: "One on each line, as stream.publish,stream.subscribe:orders",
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
        const all = linesOf(permissions).flatMap((line) => permissionsOf(line, tenant, namespace));
        showSecret(name, await admin.credentials.create({ name, permissions: all }));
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
        effect="The old secret and its tokens stop working when the grace period ends."
        fields={{ grace: { label: "Grace period in seconds", kind: "whole", initial: 3600 } }}
        command={({ grace }) => command("credential", "rotate", name, { "grace-seconds": grace })}
        run={async ({ grace }) => {
          showSecret(name, await admin.credentials.rotate(name, { graceSeconds: Number(grace) }));
          return `Rotated ${name}`;
        }}
        onDone={all.reload}
      />
      <Action
        label="Revoke"
        needs={[["rbac.policy.manage"]]}
        title={`Revoke ${name}?`}
        tone="danger"
        effect="Its secret stops working at once, and its tokens within seconds."
        command={() => command("credential", "delete", name, { yes: true })}
        run={async () => {
          await admin.credentials.delete(name);
          showSecret(name, null);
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
  );
}

function issuedAt({ createdAtMillis, rotatedAtMillis }: CredentialInfo): string {
  return time(new Date(rotatedAtMillis ?? createdAtMillis));
}
