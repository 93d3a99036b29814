// The record of a small package passes the type checker against that package, and fails once an
// accepted type has gained a required member, however the type is reached.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { recordOf } from "./release_record.ts";
import { entriesOf } from "./type_text.ts";

const SOURCE = `
  const TABLE = { /*inferred*/ port: 1 };
  export interface Direct { /*direct*/ a?: 1 }
  export interface Nested { /*nested*/ a?: 1 }
  export interface Returned { /*returned*/ a?: 1 }
  export interface Given { /*given*/ a?: 1 }
  interface Hidden { /*private*/ a?: 1 }
  export interface Settings { nested: readonly Nested[]; table: typeof TABLE }
  export class Server {
    constructor(_settings: Partial<Settings>) {}
    use(_hidden: Hidden, _handler: (given: Given) => Promise<Returned>): void {}
  }
  export function call(_direct: Direct, _anything: any): void {}`;

Deno.test("a record refuses a new required member in every accepted type", async () => {
  await using folder = await temporaryFolder("felix-record-");
  const write = (path: string, text: string) =>
    Deno.writeTextFileSync(`${folder.path}/${path}`, text);
  Deno.mkdirSync(`${folder.path}/released/first`, { recursive: true });
  Deno.mkdirSync(`${folder.path}/a`);
  write("deno.json", JSON.stringify({ workspace: ["./a"] }));
  write("a/deno.json", JSON.stringify({ name: "@felix/a", exports: "./mod.ts" }));
  write("a/mod.ts", SOURCE);
  write("kept.ts", Deno.readTextFileSync(new URL("kept.ts", import.meta.url)));
  const [specifier, declarations] = (await entriesOf(folder.path)).get("a.ts")!;
  const record = recordOf("a.ts", specifier, declarations, new Map())!;
  assertStringIncludes(record, "_anything: DeclaredAny");
  write("released/first/a.ts", record);

  const refused: string[] = [];
  for (const place of ["nowhere", "direct", "nested", "returned", "given", "private", "inferred"]) {
    write("a/mod.ts", SOURCE.replace(`/*${place}*/`, "added: 1,"));
    const args = ["check", "--quiet", "released/first/a.ts"];
    const { success } = await new Deno.Command(Deno.execPath(), { args, cwd: folder.path })
      .output();
    if (!success) refused.push(place);
  }
  assertEquals(refused, ["direct", "nested", "returned", "private", "inferred"]);
});
