// Checks that citations such as `spec/wire.md §4.1, §4.2` or `spec/storage.md §20 I7-I9` name a
// page, section and rule that exist. Pure. Within `spec/`, a section without a page refers to the
// same page. Elsewhere it refers to the page named last in the same comment or paragraph.

import type { RepositoryFile } from "../repository.ts";
import { lineOf } from "./source_text.ts";

/** A numbered heading and its text, up to the next heading. */
interface Section {
  /** The section number, such as `4.1`. */
  readonly number: string;
  readonly text: string;
}

/** The specification's sections by page name, such as `wire.md`. */
export type Specification = ReadonlyMap<string, readonly Section[]>;

export interface Citation {
  /** The page name, such as `wire.md`. */
  readonly page: string;
  /** The section number, such as `4.1`; undefined if the whole page is cited. */
  readonly section: string | undefined;
  /** The id of a rule or scenario in that section, such as `I19`. */
  readonly rule: string | undefined;
  readonly line: number;
}

/** Parses the `spec/` pages among `files`. */
export function specificationOf(files: readonly RepositoryFile[]): Specification {
  const pages = files.filter(({ path }) => path.startsWith("spec/"));
  return new Map(pages.map(({ path, text }) => [
    path.slice("spec/".length),
    text.split(/^(?=#+ \d)/m).map((part) => ({
      number: /^#+ (\d+(?:\.\d+)*)/.exec(part)?.[1] ?? "",
      text: part,
    })),
  ]));
}

/** Matches the end of a comment or paragraph, which resets the current page. */
const END = {
  source: /\*\/|\n(?![ \t]*(?:\/\/|\*|#))/.source,
  markdown: /\n(?=[ \t]*(?:\n|\||#|[-*] |\d+\. ))/.source,
};
const PAGE = { outside: /\bspec\/([\w-]+\.md)/.source, inside: /(?<![\w/-])([\w-]+\.md)/.source };
/** Matches a section number, including the second number of a range such as `§5.1–5.6`. */
const SECTION = /(?:§+|(?<=§[\d.]+[–-]))(\d+(?:\.\d+)*)/.source;
const RULE = /\b([A-Z]{1,2}\d+)\b/.source;

/** Separators within one citation, including comment markers after a line break. */
const JOINT = /^[\s`,;/*#(]*(?:and|to|or|[-–])?[\s`/*#(]*$/;
/** Marks a section number as belonging to an external document. */
const FOREIGN = /(?:Raft|dissertation|RFC \d+),?\s$/;

/** Every citation of `file`, in order. */
function citationsIn({ path, text }: RepositoryFile): Citation[] {
  const own = path.startsWith("spec/") ? path.slice("spec/".length) : undefined;
  const end = path.endsWith(".md") ? END.markdown : END.source;
  const named = own === undefined ? PAGE.outside : PAGE.inside;
  const tokens = text.matchAll(new RegExp(`(?:${end})|${named}|${SECTION}|${RULE}`, "g"));
  const found: Citation[] = [];
  let page = own;
  let section: string | undefined;
  let last = 0;
  for (const token of tokens) {
    const [all, newPage, newSection, rule] = token;
    const between = text.slice(last, token.index);
    const joined = last > 0 && JOINT.test(between);
    if (rule !== undefined && !joined) continue;
    last = token.index + all.length;
    if (newPage !== undefined) [page, section] = [newPage, undefined];
    else if (newSection !== undefined) {
      if (FOREIGN.test(between)) page = undefined;
      else if (!joined) page = own ?? page;
      section = newSection;
    } else if (rule === undefined) [page, section, last] = [own, undefined, 0];
    if (page === undefined || last === 0) continue;
    found.push({ page, section, rule, line: lineOf(text, token.index) });
  }
  return found;
}

/** One message for each citation in `file` whose target does not exist. */
export function checkCitations(file: RepositoryFile, specification: Specification): string[] {
  const faults = citationsIn(file).flatMap(({ page, section, rule, line }) => {
    const at = `${file.path}:${line}: `;
    const sections = specification.get(page);
    if (sections === undefined) return [`${at}there is no spec/${page}`];
    const cited = sections.filter(({ number }) =>
      section === undefined || `${number}.`.startsWith(`${section}.`)
    );
    if (cited.length === 0) return [`${at}spec/${page} has no §${section}`];
    if (rule === undefined || cited.some(({ text }) => new RegExp(`\\b${rule}\\b`).test(text))) {
      return [];
    }
    const where = section === undefined ? "" : ` §${section}`;
    return [`${at}spec/${page}${where} has no ${rule}`];
  });
  return [...new Set(faults)];
}
