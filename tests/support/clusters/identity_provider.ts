// A local identity provider with a certificate from the test CA. It serves discovery and keys over
// HTTPS, and issues tokens for any subject.

import { exportJWK, generateKeyPair, SignJWT } from "jose";
import { testCertificates } from "../certificates.ts";

export class IdentityProvider implements AsyncDisposable {
  readonly #server: Deno.HttpServer<Deno.NetAddr>;
  readonly #key: CryptoKey;

  private constructor(server: Deno.HttpServer<Deno.NetAddr>, key: CryptoKey) {
    this.#server = server;
    this.#key = key;
  }

  /** Starts a provider on a free port. */
  static async start(): Promise<IdentityProvider> {
    const { cert, key } = await testCertificates();
    const { privateKey, publicKey } = await generateKeyPair("ES256");
    const keys = [{ ...await exportJWK(publicKey), kid: "1", alg: "ES256", use: "sig" }];
    const server = Deno.serve(
      { hostname: "127.0.0.1", port: 0, cert, key, onListen: () => {} },
      ({ url }) => {
        const { origin, pathname } = new URL(url);
        if (pathname === "/keys") return Response.json({ keys });
        const settings = { issuer: origin, jwks_uri: `${origin}/keys` };
        const isKnown = pathname === "/.well-known/openid-configuration";
        return isKnown ? Response.json(settings) : new Response(null, { status: 404 });
      },
    );
    return new IdentityProvider(server, privateKey);
  }

  /** The `iss` claim of the provider's tokens. */
  get issuer(): string {
    return `https://localhost:${this.#server.addr.port}`;
  }

  /** A token for `subject`, for the audience `felix`. */
  token(subject: string): Promise<string> {
    return new SignJWT().setProtectedHeader({ alg: "ES256", kid: "1" })
      .setIssuer(this.issuer).setAudience("felix").setSubject(subject)
      .setIssuedAt().setExpirationTime("1h").sign(this.#key);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server.shutdown();
  }
}
