import { fnv1a } from "../../base/bytes/fnv.ts";
import type { Labels } from "./schema/label.ts";
import { LABELS } from "./table.ts";

/** Name of the stack that owns the object. Source: docker, cli/compose/convert. */
export const STACK_LABEL = "com.docker.stack.namespace";

/** Service label that records the image as written in the Compose file. */
export const IMAGE_LABEL = "com.docker.stack.image";

/** True if a deployer wrote the spec, or if an admin's spec kept a digest that a deployer may have chosen. */
export function hasDeployersImage(labels: Labels = {}): boolean {
  return LABELS.confined.key in labels || LABELS.deployersImage.key in labels;
}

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

/** Services and networks have the same limit. Source: swarmkit, manager/controlapi. */
const MAX_DNS_NAME = 63;

/** Replaces a name that Swarm refuses for a service or network. A hash keeps the results distinct. */
export function clusterNameOf(name: string): string {
  if (name.length <= MAX_DNS_NAME && !/\.|[-_]$/.test(name)) return name;
  const suffix = fnv1a(name).toString(16).slice(-DIGEST_SUFFIX_LENGTH);
  return `${name.replaceAll(".", "-").slice(0, MAX_DNS_NAME - suffix.length - 1)}-${suffix}`;
}

/** Returns the cluster's name for the service `key` of a project. */
export function serviceNameOf(stack: string, key: string): string {
  return clusterNameOf(`${stack}_${key}`);
}

/** Returns the name that a service has in the Compose files. */
export function serviceKeyOf(stack: string, name: string, labels: Labels | undefined): string {
  const key = LABELS.composeService.read(labels);
  // A deployer chooses the label, and a long name does not show all of it.
  if (key !== undefined && /^[\w.-]+$/.test(key) && serviceNameOf(stack, key) === name) return key;
  return name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name;
}

/** True for the aliases that the deploy commands give `shop_db` on every network: `db`, `shop-db-1` and Compose 1's `shop_db_1`. */
export function isAutomaticAlias(stack: string, serviceName: string, alias: string): boolean {
  const key = serviceName.slice(stack.length + 1);
  return [key, `${stack}-${key}-1`, `${stack}_${key}_1`].includes(alias);
}

/** Returns the key of the service that a `pre_start` job belongs to, or `key` itself for any other. */
export function ownerOfStep(key: string): string {
  return key.replace(/-pre-start-\d+$/, "");
}
