// Loads modules of Node. No public type may import this file, whose types need `@types/node`.

import { UnsupportedError } from "../errors/classes.ts";

interface Builtins {
  "node:fs": typeof import("node:fs");
  "node:https": typeof import("node:https");
  "node:module": typeof import("node:module");
  "node:path": typeof import("node:path");
  "node:process": { readonly argv: readonly string[] };
  "node:tls": typeof import("node:tls");
  "node:url": typeof import("node:url");
}

/** Loads a module of Node. @throws {UnsupportedError} `runtime_unsupported` in browsers */
export function builtin<Name extends keyof Builtins>(name: Name, advice: string): Builtins[Name] {
  const runtime = globalThis as { process?: { getBuiltinModule?(name: string): unknown } };
  const module = runtime.process?.getBuiltinModule?.(name);
  if (module !== undefined) return module as Builtins[Name];
  const message = `${name} needs Deno, Node or Bun: ${advice}`;
  throw new UnsupportedError({ message, operation: "admin", feature: name }, "runtime_unsupported");
}
