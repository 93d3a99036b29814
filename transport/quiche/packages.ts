// Imports the quiche package by literal name, so that it is downloaded and bundled with any program
// that uses the quiche engine. Importing this file does not load the native module.

/** The package that `binding.ts` loads. Its own types need `@types/node`, so they are replaced. */
export const QUICHE_PACKAGE: () => Promise<unknown> = () =>
  // @ts-types="./binding.ts"
  import("@matrixai/quic/native/index.js");
