// What the simulation needs beside the public API. Not for other programs: it may change.

export { AddressBook } from "./peers/address_book.ts";
