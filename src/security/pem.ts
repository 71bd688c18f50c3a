/** Go code concatenates PEM files into bundles, so each must end with a newline. */
export function withNewline(pem: string): string {
  return pem.endsWith("\n") ? pem : `${pem}\n`;
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/g;

export function splitBundle(pem: string): readonly string[] {
  return (pem.match(CERTIFICATE) ?? []).map(withNewline);
}
