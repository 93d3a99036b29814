// The tenant's policies and role assignments.

import type { Grouping, Policy } from "@felix/client/admin";
import type { JSX } from "preact";
import { offeredCommand } from "@felix/client/internal";
import { useScope } from "../scope.ts";
import { Action } from "../ui/action.tsx";
import { CATALOG_REFRESH_MS } from "../ui/catalog.tsx";
import { Card } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/table.tsx";

/** Warning that revoking a permission does not affect issued tokens. */
const TOKENS_LAST = "Tokens that were already issued work until they expire.";

/** The tenant's policies and role assignments. */
export function Permissions(): JSX.Element {
  return (
    <>
      <Policies />
      <Roles />
    </>
  );
}

function Policies(): JSX.Element {
  const { admin: { rbac }, tenant, namespace } = useScope();
  const all = useQuery(() => Array.fromAsync(rbac.policies()), [], CATALOG_REFRESH_MS);
  const command = (verb: string, { subject, action, object }: Policy) =>
    offeredCommand(["rbac", "policy", verb, subject, action, object, { tenant }]);
  const add = all.data && (
    <Action
      label="Add policy"
      needs={[["rbac.policy.manage"]]}
      title="Add a policy"
      fields={{
        subject: { label: "Subject", kind: "name", hint: "For example role:app" },
        action: { label: "Action", kind: "name", hint: "For example stream.publish" },
        object: { label: "Object", kind: "name", initial: `stream:${tenant}/${namespace}/*` },
      }}
      command={(policy) => command("create", policy)}
      run={(policy) => rbac.addPolicy(policy).then(() => "Added the policy")}
      onDone={all.reload}
    />
  );
  const remove = ({ subject, action, object }: Policy) => (
    <Action
      label="Remove"
      needs={[["rbac.policy.manage"]]}
      title={`Remove ${action} from ${subject}?`}
      tone="danger"
      effect={TOKENS_LAST}
      command={() => command("delete", { subject, action, object })}
      run={() => rbac.removePolicy({ subject, action, object }).then(() => "Removed the policy")}
      onDone={all.reload}
    />
  );
  return (
    <Card title="Policies" tools={add}>
      <Loaded query={all}>
        {(rows) => (
          <PagedTable
            label="Policies"
            rows={rows}
            rowKey={(policy) => JSON.stringify(policy)}
            textOf={({ subject, action, object }) => `${subject} ${action} ${object}`}
            empty={<Empty title="No policies" advice="Add one to give a role a permission." />}
            columns={[
              ["Subject", ({ subject }) => subject, "text"],
              ["Action", ({ action }) => <span class="mono">{action}</span>],
              ["Object", ({ object }) => <span class="mono">{object}</span>, "text"],
              ["Actions", remove, "actions"],
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}

function Roles(): JSX.Element {
  const { admin: { rbac }, tenant } = useScope();
  const all = useQuery(() => Array.fromAsync(rbac.groupings()), [], CATALOG_REFRESH_MS);
  const command = (verb: string, { user, role }: Grouping) =>
    offeredCommand(["rbac", "grouping", verb, user, role, { tenant }]);
  const add = all.data && (
    <Action
      label="Assign role"
      needs={[["rbac.assignment.manage"]]}
      title="Assign a role"
      fields={{
        user: { label: "Principal", kind: "name" },
        role: { label: "Role", kind: "name", hint: "For example role:app" },
      }}
      command={(grouping) => command("create", grouping)}
      run={(grouping) => rbac.addGrouping(grouping).then(() => "Assigned the role")}
      onDone={all.reload}
    />
  );
  const remove = ({ user, role }: Grouping) => (
    <Action
      label="Remove"
      needs={[["rbac.assignment.manage"]]}
      title={`Remove ${role} from ${user}?`}
      tone="danger"
      effect={TOKENS_LAST}
      command={() => command("delete", { user, role })}
      run={() => rbac.removeGrouping({ user, role }).then(() => "Removed the role")}
      onDone={all.reload}
    />
  );
  return (
    <Card title="Roles" tools={add}>
      <Loaded query={all}>
        {(rows) => (
          <PagedTable
            label="Roles"
            rows={rows}
            rowKey={(grouping) => JSON.stringify(grouping)}
            textOf={({ user, role }) => `${user} ${role}`}
            empty={<Empty title="No roles are assigned" advice="Assign one to a principal." />}
            columns={[
              ["Principal", ({ user }) => user, "text"],
              ["Role", ({ role }) => role, "text"],
              ["Actions", remove, "actions"],
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}
