// The rules of a stream mirror (spec/mirror.md §1), each as the source change that removes it. A
// mutant that survives shows a gap in the model of `deno task sim mirror`.

import type { Mutant } from "../mutant.ts";

export const MUTANTS: readonly Mutant[] = [
  {
    name: "rule 1: a relay trusts its own position, not the newest copy",
    file: "shard_copy.ts",
    from: "known !== null && known.target.next > newest",
    to: "known !== null",
    profile: "model",
  },
  {
    name: "rule 1: a relay writes wherever the target ends",
    file: "shard_copy.ts",
    from: "await target.append(from.target, copies);",
    to: "await target.append(await target.tail(), copies);",
    profile: "model",
  },
  {
    name: "rule 3: a forwarded origin header makes a record the mirror's",
    file: "origin.ts",
    from: "originIn(block && decodeRecordBlock(block).headers.at(-1), Number(offset));",
    to: "originIn(block && decodeRecordBlock(block).headers.at(-1), block ? Number(" +
      'fromUtf8(decodeRecordBlock(block).headers.at(-1).value).split(" ")[3]) : 0);',
    profile: "model",
  },
  {
    name: "rule 4: a log id alone identifies the source",
    file: "shard_copy.ts",
    from: "Number(found.timestamp_micros) === micros",
    to: "true",
    profile: "model",
  },
  {
    name: "rule 6: records that another relay has copied are a gap",
    file: "shard_copy.ts",
    from: "if (next !== from.target.next || logId !== from.target.logId) return null;",
    to: "",
    profile: "model",
  },
  {
    name: "rule 6: records that another relay has left out are a gap",
    file: "shard_copy.ts",
    from: "sourceNextOf(saved()) > from.source.next",
    to: "false",
    profile: "model",
  },
];
