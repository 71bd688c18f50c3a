/** Name of the stack that owns the object. Source: docker, cli/compose/convert. */
export const STACK_LABEL = "com.docker.stack.namespace";

/** The digest uses scrypt, because it is visible to users without access to the secret. */
export const STACK_DIGEST_BYTES = 16;

/** The salt is deterministic, so that every deployment computes the same digest. */
export function stackDigestSalt(base: string): string {
  return `skein stack ${base}`;
}

const DIGEST_SUFFIX_LENGTH = 8;
/** Length limit for secret and config names. Source: swarmkit, api/validation. */
const MAX_NAME = 64;

/** Returns the name for a rotated version of the secret or config `base`. */
export function stackVersionName(base: string, digest: string): string {
  const suffix = digest.slice(0, DIGEST_SUFFIX_LENGTH);
  return `${base.slice(0, MAX_NAME - suffix.length - 1)}-${suffix}`;
}

/** True for the aliases that the deploy commands give `shop_db` on every network: `db` and `shop-db-1`. */
export function isAutomaticAlias(stack: string, serviceName: string, alias: string): boolean {
  const key = serviceName.slice(stack.length + 1);
  return alias === key || alias === `${stack}-${key}-1`;
}
