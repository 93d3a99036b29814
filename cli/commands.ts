// The table of all commands, in the order in which help lists them.

import { BOOTSTRAP_COMMANDS } from "./admin/bootstrap_commands.ts";
import { CACHE_ADMIN_COMMANDS, STREAM_ADMIN_COMMANDS } from "./admin/catalog_commands.ts";
import { CREDENTIAL_COMMANDS } from "./admin/credential_commands.ts";
import { SETTING_COMMANDS } from "./admin/setting_commands.ts";
import { FEATURE_COMMANDS } from "./admin/feature_commands.ts";
import { NODE_COMMANDS } from "./admin/node_commands.ts";
import { RBAC_COMMANDS } from "./admin/rbac_commands.ts";
import { PLACEMENT_ADMIN_COMMANDS } from "./admin/shard_commands.ts";
import { TENANCY_COMMANDS } from "./admin/tenant_commands.ts";
import { TOKEN_COMMANDS } from "./admin/token_commands.ts";
import { TRUST_COMMANDS } from "./admin/trust_commands.ts";
import { BACKUP_COMMANDS } from "./backup/backup_commands.ts";
import { CACHE_COMMANDS } from "./streams/cache_commands.ts";
import { CLUSTER_COMMANDS } from "./cluster/cluster_commands.ts";
import type { Command } from "./command.ts";
import { COMMIT_COMMANDS } from "./streams/commit_commands.ts";
import { completionsCommand } from "./output/completions.ts";
import { CONSOLE_COMMAND } from "./console_command.ts";
import { CONTEXT_COMMANDS } from "./context_commands.ts";
import { GROUP_CLAIM_COMMANDS } from "./queues/group_claims.ts";
import { GROUP_POSITION_COMMANDS } from "./queues/group_positions.ts";
import { GROUP_SETTING_COMMANDS } from "./queues/group_settings.ts";
import { GROUP_STATE_COMMANDS } from "./queues/group_state.ts";
import { INSPECT_COMMAND } from "./inspect_command.ts";
import { JOB_COMMANDS } from "./queues/job_commands.ts";
import { OUTPUT_COMMAND } from "./queues/output_command.ts";
import { KAFKA_GROUP_COMMANDS } from "./queues/kafka_groups.ts";
import { KEYGEN_COMMANDS } from "./keygen_commands.ts";
import { MIRROR_COMMANDS } from "./mirror/mirror_commands.ts";
import { PUSH_COMMAND } from "./queues/push_command.ts";
import { QUEUE_COMMANDS } from "./queues/queue_commands.ts";
import { READ_COMMAND } from "./streams/read_command.ts";
import { STREAM_COMMANDS } from "./streams/stream_commands.ts";
import { TOPOLOGY_COMMANDS } from "./topology_command.ts";
import { TRIM_COMMAND } from "./streams/trim_command.ts";

/** Commands that call the control plane. */
const ADMIN: readonly Command[] = [
  CONSOLE_COMMAND,
  ...CLUSTER_COMMANDS,
  ...BACKUP_COMMANDS,
  ...TENANCY_COMMANDS,
  ...STREAM_ADMIN_COMMANDS,
  ...NODE_COMMANDS,
  INSPECT_COMMAND,
  ...PLACEMENT_ADMIN_COMMANDS,
  ...CREDENTIAL_COMMANDS,
  ...RBAC_COMMANDS,
  ...TRUST_COMMANDS,
  ...TOKEN_COMMANDS,
  ...BOOTSTRAP_COMMANDS,
  ...FEATURE_COMMANDS,
  ...SETTING_COMMANDS,
];

const CONNECTED: readonly Command[] = [
  ...STREAM_COMMANDS,
  READ_COMMAND,
  TRIM_COMMAND,
  ...COMMIT_COMMANDS,
  ...JOB_COMMANDS,
  OUTPUT_COMMAND,
  ...QUEUE_COMMANDS,
  PUSH_COMMAND,
  ...MIRROR_COMMANDS,
  ...GROUP_STATE_COMMANDS,
  ...GROUP_POSITION_COMMANDS,
  ...GROUP_SETTING_COMMANDS,
  ...GROUP_CLAIM_COMMANDS,
  ...KAFKA_GROUP_COMMANDS,
  ...CACHE_COMMANDS,
  ...CACHE_ADMIN_COMMANDS,
  ...TOPOLOGY_COMMANDS,
  ...ADMIN,
  ...KEYGEN_COMMANDS,
  ...CONTEXT_COMMANDS,
];

/** Every command of this package. */
export const COMMANDS: readonly Command[] = [...CONNECTED, completionsCommand(CONNECTED)];

/** Help summaries of command groups, by their leading words. */
export const TOPICS: Readonly<Record<string, string>> = {
  mirror: "stream mirrors: continuous copies of streams, as in another cluster",
  job: "single jobs",
  queue: "counts and limits of job queues",
  schedule: "recurring jobs",
  group: "consumer groups",
  "group dead-letters": "records that failed processing",
  kafka: "what Kafka clients use",
  "kafka group": "consumer groups of Kafka clients",
  cache: "keys and values",
  context: "named connection settings",
  counter: "atomic counters",
  cluster: "cluster setup and health",
  backup: "online backups",
  tenant: "the cluster's tenants",
  namespace: "groups of streams and caches",
  stream: "streams and their settings",
  node: "the cluster's brokers",
  shard: "shard leaders and replicas",
  placement: "shard placement and rebalancing",
  credential: "access without an identity provider",
  rbac: "role-based access control",
  "rbac policy": "permissions of roles",
  "rbac grouping": "role assignments",
  key: "token signing keys",
  issuer: "identity providers",
  token: "getting a token",
  "dev-token": "development tokens",
  principal: "principal ids for policies",
  bootstrap: "first administrators of a tenant",
  keygen: "self-issued certificates and tokens",
  feature: "cluster-wide feature flags",
  setting: "cluster-wide settings",
  bridge: "bridges between regions",
};
