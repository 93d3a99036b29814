// The flags of the programs, for the tests of packages that may not import the command.

export { PROGRAMS } from "@felix/cli";
