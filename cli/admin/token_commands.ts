// `felix token` and `felix dev-token`: getting a token. Rule: a token is read from a file or the
// input, never from the command line, where other users see it; `--save` keeps it off the screen.

import { devToken } from "@felix/client/admin";
import type { Audience, TokenPair } from "@felix/client/admin";
import { decodeFile } from "@felix/client/internal";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";
import type { FlagTable } from "../flags.ts";
import { SETTINGS_FILE_BYTES, whole } from "../streams/input.ts";
import { BOOTSTRAP_FLAGS, bootstrapAccess } from "./access.ts";
import { printMembers, showing } from "./command_forms.ts";

const TOKEN_FLAGS: FlagTable = {
  audience: { takes: "NAME", summary: "felix-broker (default) or felix-controlplane" },
  save: {
    takes: "FILE",
    summary: "write the token to FILE and the refresh token to FILE.refresh",
  },
};

async function secretOf(call: Call): Promise<string> {
  const text = decodeFile(await whole(call.host.read(call.args[0]), SETTINGS_FILE_BYTES)).trim();
  return text === "" ? usageError("there is no token in the input") : text;
}

function audienceOf({ flags }: Call): { audience?: Audience } {
  const audience = flags.text("audience");
  if (audience === undefined) return {};
  if (audience === "felix-broker" || audience === "felix-controlplane") return { audience };
  return usageError(`--audience is felix-broker or felix-controlplane, not ${audience}`);
}

/** The output for new tokens: the tokens, or with `--save` the files that they were written to. */
async function saveTokens({ flags, host }: Call, tokens: TokenPair): Promise<object> {
  const file = flags.text("save");
  if (file === undefined) return tokens;
  const { felixToken, refreshToken, expiresIn } = tokens;
  const refreshTokenFile = `${file}.refresh`;
  // Save the refresh token first: the previous one may already be consumed.
  if (refreshToken !== undefined) {
    await host.writePrivateFile(refreshTokenFile, `${refreshToken}\n`);
  }
  await host.writePrivateFile(file, `${felixToken}\n`);
  return {
    tokenFile: file,
    expiresIn,
    ...(refreshToken === undefined ? {} : { refreshTokenFile }),
  };
}

export const TOKEN_COMMANDS: readonly Command[] = [
  showing({
    name: "token exchange",
    takes: "[FILE]",
    summary: "exchange an identity provider's token, from FILE or stdin, for Felix tokens; needs " +
      "--tenant",
    flags: TOKEN_FLAGS,
    examples: ["token exchange id-token --tenant acme --save acme.token"],
    isOpen: true,
    show: async (admin, call) =>
      saveTokens(call, await admin.tokens.exchange(await secretOf(call), audienceOf(call))),
  }),
  showing({
    name: "token refresh",
    takes: "[FILE]",
    summary: "exchange a single-use refresh token for new tokens; needs --tenant",
    flags: TOKEN_FLAGS,
    examples: ["token refresh acme.token.refresh --tenant acme --save acme.token"],
    isOpen: true,
    show: async (admin, call) =>
      saveTokens(call, await admin.tokens.refresh(await secretOf(call), audienceOf(call))),
  }),
  showing({
    name: "token revoke",
    takes: "PRINCIPAL",
    summary: "revoke all refresh tokens of a principal and print their number",
    examples: ["token revoke p:ann --tenant acme"],
    show: async (admin, call) => ({ revoked: await admin.tokens.revoke(call.args[0]!) }),
  }),
  {
    name: "dev-token",
    takes: "PRINCIPAL",
    summary: "issue tokens for any principal, without an identity provider: for development only",
    flags: { ...TOKEN_FLAGS, ...BOOTSTRAP_FLAGS },
    examples: [
      "dev-token operator",
      "dev-token ann --audience felix-controlplane --save ann.token",
    ],
    async run(call) {
      const principal = call.args[0]!;
      const tokens = await devToken({
        ...await bootstrapAccess(call),
        principal,
        ...audienceOf(call),
      });
      printMembers(call, await saveTokens(call, tokens));
    },
  },
];
