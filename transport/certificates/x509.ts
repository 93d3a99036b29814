// Types of the X.509 library. Types only, so that a program that makes no certificates does not
// need the package.

/** An X.509 extension, which this package treats as opaque. */
export interface Extension {
  readonly critical: boolean;
}

/** The subject alternative name extension, which lists the hosts that a certificate is for. */
export interface AlternativeNames extends Extension {
  readonly names: { readonly items: readonly { readonly value: string }[] };
}

/** Parses and creates `AlternativeNames`. */
export interface AlternativeNamesClass {
  new (raw: BufferSource): AlternativeNames;
  new (names: { type: "dns" | "ip"; value: string }[]): AlternativeNames;
}

/** The extension that identifies a certificate's key. */
export interface KeyIdentifier extends Extension {
  readonly keyId: string;
}

/** Parses and creates a `KeyIdentifier`. */
export interface KeyIdentifierClass {
  new (raw: BufferSource): KeyIdentifier;
  create(key: CryptoKey, critical: boolean, crypto: Crypto): Promise<Extension>;
}

/** Attributes of a subject or issuer, as the library writes them. */
export type JsonName = Record<string, string[]>[];

export interface PublicKey {
  export(algorithm: EcKeyAlgorithm, usages: KeyUsage[], crypto: Crypto): Promise<CryptoKey>;
}

/** A certificate as the library reads it. */
export interface Certificate {
  readonly notAfter: Date;
  readonly publicKey: PublicKey;
  readonly rawData: ArrayBuffer;
  readonly subjectName: { toJSON(): JsonName };
  getExtension(type: AlternativeNamesClass): AlternativeNames | null;
  getExtension(type: KeyIdentifierClass): KeyIdentifier | null;
  verify(
    how: { readonly publicKey: PublicKey; readonly signatureOnly: boolean },
    crypto: Crypto,
  ): Promise<boolean>;
}

/** The fields common to all new certificates. */
interface CertificateContent {
  readonly serialNumber: string;
  readonly notBefore: Date;
  readonly notAfter: Date;
  readonly signingAlgorithm: EcdsaParams;
  readonly extensions: Extension[];
}

/** The X.509 library. */
export interface X509 {
  readonly X509Certificate: new (pem: string) => Certificate;
  readonly X509CertificateGenerator: {
    createSelfSigned(
      content: CertificateContent & { readonly name: JsonName; readonly keys: CryptoKeyPair },
      crypto: Crypto,
    ): Promise<Certificate>;
    create(
      content: CertificateContent & {
        readonly subject: JsonName;
        readonly issuer: Certificate["subjectName"];
        readonly publicKey: CryptoKey;
        readonly signingKey: CryptoKey;
      },
      crypto: Crypto,
    ): Promise<Certificate>;
  };
  readonly Name: new (attributes: JsonName) => { toJSON(): JsonName };
  readonly BasicConstraintsExtension: new (
    authority: boolean,
    pathLength: number | undefined,
    critical: boolean,
  ) => Extension;
  readonly KeyUsagesExtension: new (usages: number, critical: boolean) => Extension;
  readonly KeyUsageFlags: {
    readonly digitalSignature: number;
    readonly keyCertSign: number;
    readonly cRLSign: number;
  };
  readonly ExtendedKeyUsageExtension: new (usages: string[]) => Extension;
  readonly ExtendedKeyUsage: { readonly serverAuth: string; readonly clientAuth: string };
  readonly SubjectAlternativeNameExtension: AlternativeNamesClass;
  readonly SubjectKeyIdentifierExtension: KeyIdentifierClass;
  readonly AuthorityKeyIdentifierExtension: new (keyId: string) => Extension;
}
