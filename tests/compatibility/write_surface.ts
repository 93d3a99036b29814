// `deno run -A tests/compatibility/write_surface.ts RELEASE`: records the public types of that
// commit in `released/RELEASE/`, and for a new release also the names of this checkout. Run it when
// a version is released or the recorder has improved, never to make a check pass.

import { temporaryFolder } from "../support/temporary_folder.ts";
import { checkOut } from "./checkout.ts";
import { todaysNames } from "./names.ts";
import { releases, writeNames, writeTypes } from "./release_record.ts";
import { entriesOf } from "./type_text.ts";

const [release] = Deno.args;
if (release === undefined) throw new TypeError("usage: write_surface.ts RELEASE");
if (!releases().includes(release)) {
  const names = [...await todaysNames()].map(([name, what]) => [`${name}:`, ...what].join(" "));
  writeNames(release, names);
}
await using checkout = await temporaryFolder("felix-release-");
await checkOut(release, checkout.path);
writeTypes(release, await entriesOf(checkout.path));
