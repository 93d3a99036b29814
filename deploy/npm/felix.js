#!/usr/bin/env node
// The `felix` command of an installation from the repository, which may have skipped the build.

import { existsSync } from "node:fs";
import process from "node:process";

const launcher = new URL("../../dist/felix/launcher.js", import.meta.url);
if (existsSync(launcher)) await import(launcher.href);
else {
  const name = import.meta.url.includes("/@felix/felix/") ? "@felix/felix" : "@felix/client";
  process.stderr.write(
    "felix: this package was not built, because install scripts were off. Run:\n" +
      `  npm uninstall ${name} && npm install --ignore-scripts=false "${name}@git+$URL"\n`,
  );
  process.exitCode = 1;
}
