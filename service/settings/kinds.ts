// The value types of settings. Each kind parses and validates a text and describes the problem; its
// caller adds where the text came from.

import { parseLogFilter } from "../log/filter.ts";

/** A parsed value, or a `problem` phrase to append to the setting's name. */
export type Parsed<Value> = { readonly value: Value } | { readonly problem: string };

/** The type of a setting's value, with its parser. */
export interface Kind<Value> {
  /** A description of the accepted values, for the generated documentation. */
  readonly takes: string;
  /** Parses `text`, which is from the config file if `inFile`. A `null` value means unset. */
  parse(text: string, inFile: boolean): Parsed<Value | null>;
}

/** An IP literal and a port. */
export interface BindAddress {
  /** IPv4 or IPv6 literal, without brackets. */
  readonly hostname: string;
  /** 0 to 65535; 0 takes any free port. */
  readonly port: number;
}

const UNITS: Readonly<Record<string, number>> = { KiB: 1024, MiB: 1024 ** 2, GiB: 1024 ** 3 };
const MAX_COUNT = 2 ** 31 - 1;

/**
 * An integer. In a file, 0 means unset if `min` is above 0 (spec/operations.md §6.1); with
 * `zeroIsDefault`, 0 means unset in every source.
 */
export function integer(min: number, max = MAX_COUNT, zeroIsDefault = false): Kind<number> {
  return {
    takes: max >= MAX_COUNT ? `${min} or more` : `${min} to ${max}`,
    parse(text, inFile) {
      if (!/^-?[0-9](?:_?[0-9])*$/.test(text)) {
        return { problem: `must be a whole number, not ${quote(text)}` };
      }
      const value = Number(text.replaceAll("_", ""));
      if (value === 0 && (zeroIsDefault || (inFile && min > 0))) return { value: null };
      if (value >= min && value <= max && Number.isSafeInteger(value)) return { value };
      return { problem: `must be between ${min} and ${max}, not ${quote(text)}` };
    },
  };
}

/** A size in bytes, in a file also as `64 MiB`. */
export function bytes(min: number, max = 2 ** 40, zeroIsDefault = false): Kind<number> {
  const { takes, parse } = integer(min, max, zeroIsDefault);
  return {
    takes: `bytes, ${takes}`,
    parse(text, inFile) {
      const [, digits, unit] = (inFile ? /^([0-9_]+) *(KiB|MiB|GiB)$/.exec(text) : null) ?? [];
      if (digits === undefined || !/^[0-9](?:_?[0-9])*$/.test(digits)) return parse(text, inFile);
      return parse(String(Number(digits.replaceAll("_", "")) * UNITS[unit!]!), inFile);
    },
  };
}

/** One of a few words. */
export function choice<const Word extends string>(...words: readonly Word[]): Kind<Word> {
  return {
    takes: words.map((word) => `\`${word}\``).join(", "),
    parse(text) {
      const value = words.find((word) => word === text);
      if (value !== undefined) return { value };
      return { problem: `must be one of ${words.join(", ")}, not ${quote(text)}` };
    },
  };
}

/** A string setting type. `problem` describes why a text is invalid, or returns `null`. */
function textual(takes: string, problem: (text: string) => string | null): Kind<string> {
  return {
    takes,
    parse(text) {
      const found = problem(text);
      return found === null ? { value: text } : { problem: found };
    },
  };
}

/** True or false. */
export const BOOLEAN: Kind<boolean> = {
  takes: "boolean",
  parse(text) {
    if (/^(?:1|true|yes)$/i.test(text)) return { value: true };
    if (/^(?:0|false|no)$/i.test(text)) return { value: false };
    return { problem: `must be true or false (1, yes, 0, no), not ${quote(text)}` };
  },
};
/** A count of 1 or more. */
export const COUNT: Kind<number> = integer(1);
/** A count of 0 or more. */
export const COUNT_OR_ZERO: Kind<number> = integer(0);
/** A duration in milliseconds, at most the longest delay that a timer supports. */
export const MILLISECONDS: Kind<number> = integer(1);
/** A duration in milliseconds that may be 0. */
export const MILLISECONDS_OR_ZERO: Kind<number> = integer(0);
/** A size in bytes, up to 1 TiB. */
export const BYTES: Kind<number> = bytes(1);
/** A size in bytes that may be 0, for no limit. */
export const BYTES_OR_ZERO: Kind<number> = bytes(0);

const withoutZeroByte = (text: string) => text.includes("\0") ? "contains a zero byte" : null;
/** A file or directory. */
export const PATH: Kind<string> = textual("path", withoutZeroByte);
/** Any text without a zero byte. */
export const TEXT: Kind<string> = textual("text", withoutZeroByte);
/** A bind address. */
export const ADDRESS: Kind<BindAddress> = {
  takes: "IP literal and port",
  parse(text) {
    const match = /^(?:\[([0-9a-fA-F:.]+)\]|([0-9.]+)):([0-9]{1,5})$/.exec(text);
    const hostname = match?.[1] ?? match?.[2] ?? "";
    const port = Number(match?.[3]);
    const isLiteral = match?.[1] === undefined ? isIpv4(hostname) : isIpv6(hostname);
    if (match !== null && isLiteral && port <= 65535) return { value: { hostname, port } };
    return { problem: `must be an IP literal and a port as 0.0.0.0:5000, not ${quote(text)}` };
  },
};
/** An advertised `host:port`. */
export const HOST_PORT: Kind<string> = textual("host and port", (text) => {
  const port = Number(/^(?:\[[0-9a-fA-F:.]+\]|[A-Za-z0-9._-]+):([0-9]{1,5})$/.exec(text)?.[1]);
  if (port >= 1 && port <= 65535) return null;
  return `must be a host and a port as broker-1.example:5000, not ${quote(text)}`;
});
/** One http or https URL. */
export const URL_TEXT: Kind<string> = textual("URL", urlProblem);
/** A comma-separated list of http or https URLs. */
export const URLS: Kind<string> = textual(
  "URL, ...",
  (text) => text.split(",").map(urlProblem).find((problem) => problem !== null) ?? null,
);
/** A log level filter. */
export const LOG_FILTER: Kind<string> = textual("levels", (text) => {
  const filter = parseLogFilter(text);
  return "problem" in filter ? filter.problem : null;
});

function urlProblem(text: string): string | null {
  const { protocol } = URL.canParse(text) ? new URL(text) : { protocol: "" };
  return /^https?:$/.test(protocol) ? null : "must be an http or https URL";
}

function isIpv4(text: string): boolean {
  const parts = text.split(".");
  return parts.length === 4 && parts.every((part) => /^[0-9]{1,3}$/.test(part) && +part <= 255);
}

function isIpv6(text: string): boolean {
  return URL.canParse(`http://[${text}]/`);
}

/** Quotes `text` for an error message, truncated so that the message stays on one line. */
function quote(text: string): string {
  return JSON.stringify(text.length > 80 ? `${text.slice(0, 77)}...` : text);
}

/** Formats an address as `0.0.0.0:5000` or `[::]:5000`. */
export function formatAddress(address: BindAddress): string {
  const host = address.hostname.includes(":") ? `[${address.hostname}]` : address.hostname;
  return `${host}:${address.port}`;
}
