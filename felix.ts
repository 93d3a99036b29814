// The `felix` command.

import { runFelix } from "@felix/cli";

Deno.exit(await runFelix(Deno.args));
