// The tables from which each server reads its requests, for the tests of their limits.

export { openApiDocument } from "../../broker/gateway/openapi.ts";
export { Problem } from "../../broker/gateway/problem.ts";
export { bodyOf } from "../../broker/gateway/route.ts";
export { ROUTES } from "../../broker/gateway/routes/all.ts";
export { APIS } from "../../broker/kafka/protocol/messages/apis.ts";
export { MAX_REQUEST_ELEMENTS } from "../../broker/kafka/protocol/messages/codec.ts";
export { MAX_STRING_BYTES } from "../../broker/kafka/protocol/messages/reader.ts";
export { REQUESTS } from "../../broker/server/request_table.ts";
export { sessionHandlerOf } from "../../broker/server/session_requests.ts";
export { TestApi } from "../../controlplane/api/testing/api_fixture.ts";
