/**
 * What only Felix's own packages use. It may change in any release.
 * @module
 */

export { connect } from "./client.ts";
export { Sharing } from "./connection/sharing.ts";
