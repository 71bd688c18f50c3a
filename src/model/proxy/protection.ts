import { deepEqual } from "../../base/object/deep-equal.ts";
import { err, ok, type Result } from "../../base/result.ts";
import { type Secret, type ServiceSpec, type SecretReference } from "../generated/types.ts";
import { overlap, parseIpSubnet } from "../ip-address.ts";
import { STACK_LABEL } from "../labels/stack-labels.ts";
import { LABELS } from "../labels/table.ts";

/** Users and allowed addresses of all routes. They share the proxy's one secret with the certificates. */
export const MAX_PROTECTION_ENTRIES = 1000;
const MAX_SECRET_BYTES = 16_384;
/** A check at cost 14 takes a second of the CPU that all routes share, and each step doubles that. */
const USER_LINE = /^([\w.@+-]{1,64}):(\$2[aby]\$(?:0[4-9]|1[0-4])\$[./A-Za-z0-9]{53})$/;

export interface User {
  readonly name: string;
  readonly hash: string;
}

/** A client must pass each part that is present. */
export interface Protection {
  readonly allowed?: readonly string[] | undefined;
  readonly users?: readonly User[] | undefined;
}

interface Secrets {
  get(id: string): Secret | undefined;
  byName(name: string): Secret | undefined;
}

/** Fails if the service asks for a protection that cannot be applied. Its routes must then be closed. */
export function protectionOf(spec: ServiceSpec, secrets: Secrets): Result<Protection, string> {
  const { labels } = spec.annotations;
  for (const row of [LABELS.routeAllow, LABELS.routeAuth]) {
    if (row.isSet(labels)) continue;
    if (row.key in labels) return err(`label ${row.key}: its value is invalid. Set it again`);
    if (row.key in (spec.task.container?.labels ?? {}))
      return err(`label ${row.key}: it is on the containers. Set it with --label or deploy.labels`);
  }
  const allowed = LABELS.routeAllow.read(labels);
  const name = LABELS.routeAuth.read(labels);
  if (name === undefined) return ok({ allowed });
  const secret = findSecret(spec, secrets, name);
  // A dry run has no data. Without users, every request is refused.
  if (secret.ok && secret.value.spec.data.length === 0 && !secret.value.spec.driver)
    return ok({ allowed, users: [] });
  const users = secret.ok ? parseUsers(secret.value.spec.data) : secret;
  return users.ok
    ? ok({ allowed, users: users.value })
    : err(`label ${LABELS.routeAuth.key}: the secret ${name} ${users.error}`);
}

/** Admits only the clients that pass both. */
export function intersectProtections(
  left: Result<Protection, string>,
  right: Result<Protection, string>,
): Result<Protection, string> {
  if (!left.ok) return left;
  if (!right.ok) return right;
  return ok({
    allowed: intersect(left.value.allowed, right.value.allowed, isWithinSubnet),
    users: intersect(left.value.users, right.value.users, deepEqual),
  });
}

/** An absent list admits everything. */
function intersect<T>(
  left: readonly T[] | undefined,
  right: readonly T[] | undefined,
  isWithin: (inner: T, outer: T) => boolean,
): readonly T[] | undefined {
  if (!left || !right) return left ?? right;
  const covers = (list: readonly T[], item: T): boolean =>
    list.some((each) => isWithin(item, each));
  const kept = left.filter((each) => covers(right, each));
  return [...kept, ...right.filter((each) => covers(left, each) && !covers(kept, each))];
}

function isWithinSubnet(innerText: string, outerText: string): boolean {
  const inner = parseIpSubnet(innerText);
  const outer = parseIpSubnet(outerText);
  return !!inner && !!outer && inner.prefixBits >= outer.prefixBits && overlap(inner, outer);
}

export function entryCount(protection: Result<Protection, string>): number {
  const { allowed = [], users = [] } = protection.ok ? protection.value : {};
  return allowed.length + users.length;
}

/** Returns the service's own secret that has the users of its routes. */
export function usersReferenceOf(spec: ServiceSpec): SecretReference | undefined {
  const name = LABELS.routeAuth.read(spec.annotations.labels) ?? "";
  return spec.task.container?.secrets.find(({ secretName, file }) =>
    [secretName, file?.name.replace(/^\/run\/secrets\//, "")].includes(name),
  );
}

/** In a stack, only a reference counts: it selects the version, and a deployer's rights cover it. */
function findSecret(spec: ServiceSpec, secrets: Secrets, name: string): Result<Secret, string> {
  const own = usersReferenceOf(spec);
  const secret = own ? secrets.get(own.secretId) : secrets.byName(name);
  if (!own && [spec, secret?.spec].some((each) => each && STACK_LABEL in each.annotations.labels))
    return err("is not among the service's secrets. Add it there, without another target");
  return secret && !secret.internal
    ? ok(secret)
    : err(`does not exist. Run "htpasswd -nB USER | skein secret create ${name} -"`);
}

/** Errors never quote the data. */
export function parseUsers(data: Uint8Array): Result<readonly User[], string> {
  if (data.length > MAX_SECRET_BYTES) return err(`has more than ${MAX_SECRET_BYTES} bytes`);
  const text = String.fromCharCode(...data).replace(/^\xef\xbb\xbf/, "");
  const users: User[] = [];
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    if (/^\s*(?:#|$)/.test(line)) continue;
    const [, name, hash] = USER_LINE.exec(line.trim()) ?? [];
    if (name === undefined || hash === undefined) {
      return err(
        `needs USER:HASH in line ${index + 1}, with a bcrypt hash of cost 4 to 14. Write it with "htpasswd -nB USER"`,
      );
    }
    if (users.some((user) => user.name === name))
      return err(`repeats a user in line ${index + 1}. Remove one of the two`);
    users.push({ name, hash });
  }
  return users.length > 0 ? ok(users) : err('has no users. Write one with "htpasswd -nB USER"');
}
