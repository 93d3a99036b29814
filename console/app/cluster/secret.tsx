// Secrets that were just issued. Rule: a secret stays on every page until the user hides it; it is
// never stored, and never part of a URL, a command or a message.

import type { IssuedCredential } from "@felix/client/admin";
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { useScope } from "../scope.ts";
import { Card } from "../ui/layout.tsx";
import { Prose } from "../ui/states.tsx";

/** A new secret, as the text of a credentials file. */
export function Secret(
  { issued, onHide }: { issued: IssuedCredential; onHide: () => void },
): JSX.Element {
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
