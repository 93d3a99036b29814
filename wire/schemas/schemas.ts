// The registry of message schemas by type. The decoder and encoder support only the messages listed
// here.

import type { MessageSchema } from "./json_schema.ts";
import { BACKUP_MESSAGES } from "./schema_backup.ts";
import { CACHE_MESSAGES } from "./schema_cache.ts";
import { GROUP_MESSAGES } from "./schema_group.ts";
import { JOB_MESSAGES } from "./schema_job.ts";
import { JOB_DEPENDENCY_MESSAGES } from "./schema_job_dependencies.ts";
import { JOB_FINISHED_MESSAGES } from "./schema_job_finished.ts";
import { JOB_OUTPUT_MESSAGES } from "./schema_job_output.ts";
import { JOB_STEP_MESSAGES } from "./schema_job_steps.ts";
import { JOB_WAIT_MESSAGES } from "./schema_job_wait.ts";
import { PUBLISH_MESSAGES } from "./schema_publish.ts";
import { SESSION_MESSAGES } from "./schema_session.ts";
import { KAFKA_MESSAGES } from "./schema_kafka.ts";
import { STATS_MESSAGES } from "./schema_stats.ts";
import { SUBSCRIBE_MESSAGES } from "./schema_subscribe.ts";

export const SCHEMAS: ReadonlyMap<string, MessageSchema> = new Map(
  [
    ...SESSION_MESSAGES,
    ...PUBLISH_MESSAGES,
    ...SUBSCRIBE_MESSAGES,
    ...CACHE_MESSAGES,
    ...GROUP_MESSAGES,
    ...JOB_MESSAGES,
    ...JOB_WAIT_MESSAGES,
    ...JOB_STEP_MESSAGES,
    ...JOB_FINISHED_MESSAGES,
    ...JOB_OUTPUT_MESSAGES,
    ...JOB_DEPENDENCY_MESSAGES,
    ...STATS_MESSAGES,
    ...KAFKA_MESSAGES,
    ...BACKUP_MESSAGES,
  ]
    .map((schema) => [schema.type, schema]),
);
