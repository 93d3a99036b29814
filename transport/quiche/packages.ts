// Imports the quiche package by literal name, so that it is downloaded and bundled with any program
// that uses the quiche engine. Importing this file does not load the native module.

/** The package that `binding.ts` loads. */
export const QUICHE_PACKAGE: () => Promise<unknown> = () => import("@matrixai/quic/native");
