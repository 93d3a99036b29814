// The README's code blocks, for the tests that run them against an installed package.

import { assertExists } from "@std/assert";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));

/** What the README's workflow prints. */
export const ORDER_PRINTS = "charged 42\nshipped, approved by ada\n";

/** The README and the pages that continue its walkthrough. */
const PAGES = ["README.md", "docs/getting-started.md", "docs/standalone.md"];

/** Returns the first code block in `PAGES` that contains `line`. */
export async function readme(line: string): Promise<string> {
  const text = (await Promise.all(PAGES.map((page) => Deno.readTextFile(ROOT + page)))).join("");
  const block = [...text.matchAll(/```(?:sh|js|yaml)\n([\s\S]*?)```/g)].find(([, code]) =>
    code!.includes(line)
  );
  assertExists(block, `no page has ${line}`);
  return block[1]!;
}
