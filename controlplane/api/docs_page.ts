// Renders the OpenAPI document as an HTML reference. The page has no scripts and loads nothing, so
// it works without internet access.

import { html, raw } from "@hono/hono/html";

/** The subset of an OpenAPI schema that the page shows. */
interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly default?: unknown;
  readonly allOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly additionalProperties?: Schema | boolean;
}

interface Content {
  readonly description?: string;
  readonly content?: { readonly "application/json"?: { readonly schema?: Schema } };
}

interface Operation {
  readonly summary?: string;
  readonly tags?: readonly string[];
  readonly parameters?: readonly {
    readonly name: string;
    readonly in: string;
    readonly required?: boolean;
    readonly schema?: Schema;
  }[];
  readonly requestBody?: Content;
  readonly responses?: Readonly<Record<string, Content>>;
}

export interface ApiDocument {
  readonly info: { readonly title: string; readonly version: string };
  readonly paths?: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components?: { readonly schemas?: Readonly<Record<string, Schema>> };
}

type Html = ReturnType<typeof html>;

const STYLE = `
:root { color-scheme: light dark; --line: light-dark(#d8dce2, #3a404a);
  --soft: light-dark(#f5f6f8, #1d2026); --dim: light-dark(#5b6472, #a0a8b4); }
body { font: 15px/1.5 system-ui, sans-serif; margin: 0 auto; max-width: 60rem; padding: 2rem 1rem; }
h1 { font-size: 1.5rem; margin: 0 } h2 { font-size: 1.1rem; margin: 2rem 0 .5rem }
h3 { font-size: .8rem; color: var(--dim); margin: 1rem 0 .25rem }
nav a { margin-right: .75rem } a { color: inherit }
details { border: 1px solid var(--line); border-radius: 6px; margin: .35rem 0; overflow: hidden }
summary { cursor: pointer; padding: .45rem .75rem; background: var(--soft) }
details > div { padding: 0 .75rem .75rem }
code, pre { font: 13px/1.5 ui-monospace, monospace; overflow-wrap: anywhere }
pre { white-space: pre-wrap; margin: 0 } b { display: inline-block; min-width: 4.2rem }
small { color: var(--dim); display: block; margin-left: 5.4rem } p { color: var(--dim) }`;

export function docsPage({ info, paths = {}, components = {} }: ApiDocument): Html {
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ path, method, operation }))
  );
  const groups = Map.groupBy(operations, ({ operation }) => operation.tags?.[0] ?? "Other");
  const schemas = Object.entries(components.schemas ?? {});
  return html`
    <!DOCTYPE html>
    <html lang="en">
      <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width">
        <title>${info.title}</title>
        <style>${raw(STYLE)}</style>
      </head>
      <body>
    <h1>${info.title}</h1>
    <p>Version ${info.version}. For programs: <a href="/v1/openapi.json">/v1/openapi.json</a></p>
    <nav>${[...groups.keys(), "Types"].map((tag) =>
      html`
        <a href="#${tag}">${tag}</a>
      `
    )}</nav>
    ${[...groups].map(([tag, members]) =>
      html`<section><h2 id="${tag}">${tag}</h2>
${members.map(({ path, method, operation }) => operationOf(path, method, operation))}</section>`
    )}
    <h2 id="Types">Types</h2>
    ${schemas.map(([name, schema]) =>
      html`
        <details id="type-${name}">
          <summary><code>${name}</code></summary>
          <div>
            <pre>${textOf(schema)}</pre>
          </div>
        </details>
      `
    )}
      </body>
    </html>
  `;
}

function operationOf(path: string, method: string, operation: Operation): Html {
  const { summary = "", parameters = [], requestBody, responses = {} } = operation;
  const asked = schemaOf(requestBody);
  return html`
    <details>
      <summary><b>${method.toUpperCase()}</b> <code>${path}</code>
    <small>${summary}</small></summary>
      <div>
    ${parameters.length === 0 ? "" : html`<h3>Parameters</h3>`}
    ${parameters.map(({ name, in: place, required = false, schema = {} }) =>
      html`<pre>${name}${required ? "" : "?"}: ${textOf(schema)} (${place})</pre>`
    )}
    ${asked === null ? "" : html`
      <h3>Body</h3>
      <pre>${typed(asked)}</pre>
    `}
    <h3>Answers</h3>
    ${Object.entries(responses).map(([status, answer]) => {
      const schema = schemaOf(answer);
      const body = schema === null ? "" : html`: ${typed(schema)}`;
      return html`<pre>${status} ${answer.description ?? ""}${body}</pre>`;
    })}
      </div>
    </details>
  `;
}

function schemaOf(content: Content | undefined): Schema | null {
  return content?.content?.["application/json"]?.schema ?? null;
}

/** The text of a schema, with a link when it has a name. */
function typed(schema: Schema): Html | string {
  const name = nameOf(schema);
  return name === null ? textOf(schema) : html`<a href="#type-${name}">${name}</a>`;
}

function nameOf({ $ref }: Schema): string | null {
  return $ref?.split("/").at(-1) ?? null;
}

/** Whether this `allOf` part only makes the other parts nullable. */
function isOnlyNullable({ type, properties }: Schema): boolean {
  return properties === undefined && [type].flat().includes("null");
}

/** Formats a schema in TypeScript-like notation. */
function textOf(schema: Schema, indent = ""): string {
  const name = nameOf(schema);
  if (name !== null) return name;
  const { allOf, anyOf, oneOf, enum: values, items, properties, required = [] } = schema;
  const alternatives = anyOf ?? oneOf;
  if (alternatives !== undefined) {
    return alternatives.map((part) => textOf(part, indent)).join(" | ");
  }
  if (allOf !== undefined) {
    const parts = allOf.filter((part) => !isOnlyNullable(part));
    const text = parts.map((part) => textOf(part, indent)).join(" & ");
    return parts.length === allOf.length ? text : `${text} | null`;
  }
  if (values !== undefined) return values.map((value) => JSON.stringify(value)).join(" | ");
  if (items !== undefined) return `[${textOf(items, indent)}]`;
  if (properties !== undefined) {
    const deeper = `${indent}  `;
    const members = Object.entries(properties).map(([member, type]) => {
      const text = textOf(type, deeper);
      const fallback = type.default === undefined ? "" : ` = ${JSON.stringify(type.default)}`;
      return `${deeper}${member}${required.includes(member) ? "" : "?"}: ${text}${fallback}\n`;
    });
    return `{\n${members.join("")}${indent}}`;
  }
  if (typeof schema.additionalProperties === "object") {
    return `{ [name]: ${textOf(schema.additionalProperties, indent)} }`;
  }
  return [schema.type ?? "any"].flat().join(" | ");
}
