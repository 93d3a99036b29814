// The requests that the page makes before it has a client: its configuration, and tokens.

import { ConnectionError } from "@felix/client/errors";

/** The login was rejected. The message explains what to do. */
export class SignInError extends Error {
  override readonly name = "SignInError";
  readonly code = "sign_in";
}

/** Sends a request relative to the page. @throws {SignInError} @throws {ConnectionError} */
export async function request<Answer>(
  method: string,
  path: string,
  { secret, body }: { readonly secret?: string; readonly body?: object } = {},
): Promise<Answer> {
  const response = await fetch(path, {
    method,
    headers: {
      "content-type": "application/json",
      ...secret && { authorization: `Bearer ${secret}` },
    },
    body: body === undefined ? null : JSON.stringify(body),
  }).catch(() => null);
  const answer = await response?.json().catch(() => null);
  if (response?.ok && answer) return answer;
  const message = answer?.message ?? `${location.host} does not answer: check that it runs`;
  if (response !== null && response.status < 500) throw new SignInError(message);
  throw new ConnectionError("request", { message, operation: "console" });
}
