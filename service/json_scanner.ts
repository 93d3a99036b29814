// Checks JSON from an HTTP caller without building its values. Rule: time is linear in the bytes
// whatever their shape, and what passes the limits is cheap to parse and to validate.

/** Maximum nesting of arrays and objects. */
const MAX_DEPTH = 1000;
/** Maximum number of values that are parsed from one request body. */
const MAX_VALUES = 262_144;

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const COLON = 0x3a;
const OPEN_ARRAY = 0x5b;
const OPEN_OBJECT = 0x7b;
/** The distance in ASCII from an opening bracket or brace to the closing one. */
const TO_CLOSING = 2;
const WORDS = ["true", "false", "null"];

/** The bytes are not JSON, or exceed a limit. */
export class JsonError extends Error {
  override readonly name = "JsonError";

  /** `isLimit`: the bytes may be valid, but have too many values. */
  constructor(message: string, readonly isLimit = false) {
    super(message);
  }
}

/** Checks that a body is JSON within the limits, before it is parsed. @throws {JsonError} */
export function checkJson(bytes: Uint8Array): void {
  const scanner = new JsonScanner(bytes);
  scanner.count(scanner.skip());
  scanner.end();
}

/** A cursor over JSON text, which may start with a byte order mark. It does not check UTF-8. */
export class JsonScanner {
  /** Position of the next byte. */
  at: number;
  readonly #bytes: Uint8Array;
  /** The closing bytes of the arrays and objects that `skip` is in. */
  #closers = new Uint8Array(16);
  #hasSpace = false;
  #counted = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.at = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? 3 : 0;
  }

  /** Skips white space and returns the next byte without consuming it; -1 at the end. */
  peek(): number {
    let byte = this.#bytes[this.at];
    for (; isSpace(byte); byte = this.#bytes[++this.at]) this.#hasSpace = true;
    return byte ?? -1;
  }

  /** Consumes `byte` if it comes next. */
  take(byte: number): boolean {
    if (this.peek() !== byte) return false;
    this.at++;
    return true;
  }

  /** Consumes `byte`. @throws {JsonError} */
  expect(byte: number): void {
    if (!this.take(byte)) throw this.#unexpected();
  }

  /** Checks that only white space remains. @throws {JsonError} */
  end(): void {
    if (this.peek() !== -1) throw this.#unexpected();
  }

  /** Counts values that will be parsed towards the limit of a body. @throws {JsonError} */
  count(values: number): void {
    if ((this.#counted += values) <= MAX_VALUES) return;
    throw new JsonError(`it has more than ${MAX_VALUES} values`, true);
  }

  /** Moves past one value, and returns how many values it consists of. @throws {JsonError} */
  skip(maxDepth: number = MAX_DEPTH): number {
    for (let depth = 0, values = 1;; values++) {
      const first = this.peek();
      if (first === OPEN_ARRAY || first === OPEN_OBJECT) {
        if (depth === maxDepth) throw new JsonError(`it is nested deeper than ${maxDepth} levels`);
        this.at++;
        this.#enter(depth++, first + TO_CLOSING);
        if (this.peek() !== first + TO_CLOSING) {
          if (first === OPEN_OBJECT) this.skipName();
          continue;
        }
      } else if (first === QUOTE) this.#skipString();
      else if (first > 0x39) this.#skipWord();
      else this.#skipNumber();
      while (depth > 0 && this.take(this.#closers[depth - 1]!)) depth--;
      if (depth === 0) return values;
      this.expect(COMMA);
      if (this.#closers[depth - 1] === OPEN_OBJECT + TO_CLOSING) this.skipName();
    }
  }

  /** Moves past a member's name and colon, and returns the end of the name. @throws {JsonError} */
  skipName(): number {
    if (this.peek() !== QUOTE) throw this.#unexpected();
    this.#skipString();
    const end = this.at;
    this.expect(COLON);
    return end;
  }

  /** Reads one value as its bytes, without white space between tokens. @throws {JsonError} */
  compact(): Uint8Array {
    this.peek();
    const start = this.at;
    this.#hasSpace = false;
    this.skip();
    const value = this.#bytes.subarray(start, this.at);
    return this.#hasSpace ? withoutSpace(value) : value;
  }

  #enter(depth: number, closer: number): void {
    if (depth === this.#closers.length) {
      const larger = new Uint8Array(2 * depth);
      larger.set(this.#closers);
      this.#closers = larger;
    }
    this.#closers[depth] = closer;
  }

  #skipString(): void {
    const bytes = this.#bytes;
    let at = this.at + 1;
    for (let byte = bytes[at]!; byte !== QUOTE; byte = bytes[++at]!) {
      if (byte >= 0x20 && byte !== BACKSLASH) continue;
      const length = byte === BACKSLASH ? escapeLength(bytes, at + 1) : 0;
      if (length === 0) throw this.#unexpected(at);
      at += length;
    }
    this.at = at + 1;
  }

  #skipWord(): void {
    const first = this.#bytes[this.at];
    const word = WORDS[first === 0x74 ? 0 : first === 0x66 ? 1 : 2]!;
    for (let index = 0; index < word.length; index++, this.at++) {
      if (this.#bytes[this.at] !== word.charCodeAt(index)) throw this.#unexpected();
    }
  }

  #skipNumber(): void {
    const bytes = this.#bytes;
    if (bytes[this.at] === 0x2d) this.at++;
    if (bytes[this.at] === 0x30) this.at++;
    else this.#skipDigits();
    if (bytes[this.at] === 0x2e) {
      this.at++;
      this.#skipDigits();
    }
    if (bytes[this.at] !== 0x65 && bytes[this.at] !== 0x45) return;
    this.at++;
    if (bytes[this.at] === 0x2b || bytes[this.at] === 0x2d) this.at++;
    this.#skipDigits();
  }

  #skipDigits(): void {
    const start = this.at;
    while (isDigit(this.#bytes[this.at]!)) this.at++;
    if (this.at === start) throw this.#unexpected();
  }

  #unexpected(at = this.at): JsonError {
    return new JsonError(at < this.#bytes.length ? `unexpected byte at ${at}` : "it is incomplete");
  }
}

function isSpace(byte: number | undefined): boolean {
  return byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09;
}

function isDigit(byte: number): boolean {
  return byte >= 0x30 && byte <= 0x39;
}

/** The length of the escape that follows a backslash at `at`; 0 if it is invalid. */
function escapeLength(bytes: Uint8Array, at: number): number {
  if (bytes[at] !== 0x75) return '"\\/bfnrt'.includes(String.fromCharCode(bytes[at]!)) ? 1 : 0;
  for (let digit = at + 1; digit <= at + 4; digit++) {
    const letter = bytes[digit]! | 0x20;
    if (!isDigit(bytes[digit]!) && (letter < 0x61 || letter > 0x66)) return 0;
  }
  return 5;
}

/** Copies valid JSON without the white space outside its strings. */
function withoutSpace(json: Uint8Array): Uint8Array {
  const compact = new Uint8Array(json.length);
  let length = 0;
  for (let at = 0, isInString = false; at < json.length; at++) {
    const byte = json[at]!;
    if (!isInString && isSpace(byte)) continue;
    compact[length++] = byte;
    if (byte === QUOTE) isInString = !isInString;
    else if (byte === BACKSLASH) compact[length++] = json[++at]!;
  }
  return compact.subarray(0, length);
}
