/**
 * Shortens an image reference: drops the default registry, `library/`, and the digest if there is a
 * tag. Source: distribution/reference, FamiliarString.
 */
export function familiarImage(image: string): string {
  const [name = "", digest] = image.split("@");
  const tagged = /:[^/]+$/.test(name);
  const short = name.replace(/^(index\.)?docker\.io\//, "").replace(/^library\//, "");
  if (tagged || digest === undefined) return short;
  return `${short}@${digest}`;
}
