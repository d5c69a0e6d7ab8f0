// The type for the public fields of a certificate.

export interface PublicCertificate {
  /** The DNS names that it covers, including wildcards. */
  readonly names: readonly string[];
  /** In milliseconds since the epoch. */
  readonly notBefore: number;
  readonly notAfter: number;
  /** Set only if an issuer in its chain expires sooner. */
  readonly chainEndsAt?: number;
  /** A later certificate of the chain can't be read. */
  readonly isChainBroken?: true;
}
