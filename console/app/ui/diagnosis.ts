// Maps errors to user-facing titles and advice.

/** A failure in the user's terms. */
export interface Diagnosis {
  readonly kind: "forbidden" | "unauthenticated" | "disconnected" | "unsupported" | "failed";
  readonly title: string;
  readonly advice?: string;
}

/** Classifies an error from the broker client or the admin client. */
export function diagnose(error: Error): Diagnosis {
  switch ((error as { code?: unknown }).code) {
    case "forbidden":
      return {
        kind: "forbidden",
        title: "Not allowed",
        advice: "Ask an administrator for the permission, or sign in with another token.",
      };
    case "unauthenticated":
    case "unauthorized":
      return {
        kind: "unauthenticated",
        title: "The token was refused",
        advice: "It may have expired. Sign out, and sign in with a new one.",
      };
    case "connection":
    case "timeout":
    case "unavailable":
      return {
        kind: "disconnected",
        title: "No connection",
        advice: "What you see may be out of date. The console reconnects by itself.",
      };
    case "outcome_unknown":
      return {
        kind: "failed",
        title: "The outcome is unknown",
        advice: "Check before you repeat it.",
      };
    case "unsupported":
      return { kind: "unsupported", title: "Not available here" };
    case "not_found":
      return {
        kind: "failed",
        title: "Not found",
        advice: "Check the name, the namespace and your permissions.",
      };
    default:
      return { kind: "failed", title: "The request failed" };
  }
}

/** Resolves to `null` if the request is forbidden or unsupported; rethrows other errors. */
export function ifOffered<Data>(answer: Promise<Data>): Promise<Data | null> {
  return answer.catch((error: Error) => {
    if (["forbidden", "unsupported"].includes(diagnose(error).kind)) return null;
    throw error;
  });
}
