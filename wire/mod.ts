/**
 * The Felix client wire protocol, version 1: frames, messages, binary layouts, routing, error
 * codes. No input or output, no clock, no transport.
 *
 * @module
 */
export * from "./wire_error.ts";
export * from "./flags.ts";
export * from "./features.ts";
export * from "./error_codes.ts";
export * from "./byte_writer.ts";
export * from "./frame.ts";
export * from "./frame_reader.ts";
export * from "./json/base64.ts";
export * from "./binary/publish.ts";
export * from "./binary/publish_ack.ts";
export * from "./binary/event_batch.ts";
export * from "./binary/record_block.ts";
export * from "./routing.ts";
export * from "./messages/message_fields.ts";
export * from "./messages/message_values.ts";
export * from "./messages/messages_session.ts";
export * from "./messages/messages_publish.ts";
export * from "./messages/messages_subscribe.ts";
export * from "./messages/messages_cache.ts";
export * from "./messages/messages_group.ts";
export * from "./messages/messages_job.ts";
export * from "./messages/messages_job_dependencies.ts";
export * from "./messages/messages_job_finished.ts";
export * from "./messages/messages_job_output.ts";
export * from "./messages/messages_job_steps.ts";
export * from "./messages/messages_job_wait.ts";
export * from "./messages/messages_backup.ts";
export * from "./messages/messages_stats.ts";
export * from "./messages/messages_kafka.ts";
export * from "./messages/job_limits.ts";
export * from "./messages/group_list.ts";
export * from "./messages/messages.ts";
export * from "./json/json_decode.ts";
export * from "./json/json_encode.ts";
