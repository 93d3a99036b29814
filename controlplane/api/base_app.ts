// Middleware shared by all listeners: error responses, the body size limit and the instance header
// (spec/controlplane.md §2).

import { bodyLimit } from "@hono/hono/body-limit";
import { OpenAPIHono } from "@hono/zod-openapi";
import type { ApiVariables } from "./api_context.ts";
import { auditRefusals } from "./audit.ts";
import type { AuditSource } from "./audit.ts";
import { answerError, ApiError } from "./errors.ts";

const MAX_BODY_BYTES = 2 * 1024 * 1024;

export interface BaseOptions extends AuditSource {
  /** Instance name, sent in the `x-felix-instance` response header. */
  readonly instance: string;
  /** Called on an unexpected error; its details are hidden from the client. */
  readonly unexpected: (error: unknown) => void;
}

/** An application without routes. */
export function createBaseApp(options: BaseOptions): OpenAPIHono<ApiVariables> {
  const app = new OpenAPIHono<ApiVariables>({
    defaultHook: (result) => {
      if (result.success) return;
      const [issue] = result.error.issues;
      const where = issue === undefined ? "" : `${issue.path.join(".")}: ${issue.message}`;
      throw new ApiError(400, "validation_error", where);
    },
  });
  app.use(async (request, next) => {
    await next();
    request.header("x-felix-instance", options.instance);
  });
  app.use(auditRefusals(options));
  app.use(bodyLimit({
    maxSize: MAX_BODY_BYTES,
    onError: () => {
      throw new ApiError(413, "payload_too_large", `a body has at most ${MAX_BODY_BYTES} bytes`);
    },
  }));
  app.onError((error, request) => answerError(error, request, options.unexpected));
  app.notFound((request) =>
    request.json({ code: "not_found", message: "there is no such route", request_id: null }, 404)
  );
  return app;
}
