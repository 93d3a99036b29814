// Layout components shared by the pages.

import type { ComponentChildren, JSX } from "preact";

/** The color of a state. */
export type Tone = "good" | "warn" | "bad";

/** A page's title and `state`, with its actions as children. `parent`: its list. */
export function Heading({ title, state, parent, children }: {
  title: string;
  state?: ComponentChildren;
  parent?: { readonly title: string; readonly href: string };
  children?: ComponentChildren;
}): JSX.Element {
  return (
    <div class="heading">
      <div>
        {parent && <a href={parent.href}>‹ {parent.title}</a>}
        <div class="row">
          <h1 tabIndex={-1}>{title}</h1>
          {state}
        </div>
      </div>
      <div class="row">{children}</div>
    </div>
  );
}

/** A section with a title, and `tools` beside it. */
export function Card(
  { title, tools, children }: {
    title: string;
    tools?: ComponentChildren;
    children: ComponentChildren;
  },
): JSX.Element {
  return (
    <section class="card">
      <header>
        <h2>{title}</h2>
        {tools}
      </header>
      {children}
    </section>
  );
}

/** A colored label that shows a state in a word or two. */
export function Badge(
  { tone, children }: { tone?: Tone | undefined; children: ComponentChildren },
): JSX.Element {
  return <span class={`badge ${tone ?? ""}`}>{children}</span>;
}

/** A name of any length on one line. A long one is cut, and shown in full on hover. */
export function Clipped({ text, href }: { text: string | undefined; href?: string }): JSX.Element {
  if (text === undefined) return <span class="muted">–</span>;
  if (href === undefined) return <span class="clipped" title={text}>{text}</span>;
  return <a class="clipped" title={text} href={href}>{text}</a>;
}

/** Labelled values, one below the other. Those that are `undefined` are left out. */
export function Details({ of }: { of: Readonly<Record<string, ComponentChildren>> }): JSX.Element {
  return (
    <dl class="details">
      {Object.entries(of).filter(([, value]) => value !== undefined).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** A list of labelled values. */
export function Facts(
  { facts }: { facts: Readonly<Record<string, ComponentChildren>> },
): JSX.Element {
  return (
    <dl class="facts">
      {Object.entries(facts).map(([name, value]) => (
        <div class="card" key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** Links to the views of a page. `tabs`: the label of each by its name. */
export function Tabs({ tabs, current, link }: {
  tabs: Readonly<Record<string, string>>;
  current: string;
  link: (name: string) => string;
}): JSX.Element {
  return (
    <nav class="tabs" aria-label="Views">
      {Object.entries(tabs).map(([name, label]) => (
        <a key={name} href={link(name)} aria-current={name === current ? "page" : undefined}>
          {label}
        </a>
      ))}
    </nav>
  );
}
