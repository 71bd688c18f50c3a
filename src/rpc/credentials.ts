/** A node's TLS identity and trust root, in PEM. */
export interface NodeCredentials {
  /** Root certificate, or a bundle during root rotation. */
  readonly root: string;
  readonly certificate: string;
  readonly key: string;
}
