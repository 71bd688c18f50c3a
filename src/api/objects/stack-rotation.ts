import { scrypt } from "node:crypto";
import { promisify } from "node:util";
import { reasonOf } from "../../base/errors.ts";
import { makeAnnotations, type Annotations, type Meta } from "../../model/generated/types.ts";
import {
  STACK_DIGEST_BYTES,
  STACK_LABEL,
  stackDigestSalt,
} from "../../model/labels/stack-labels.ts";
import { LABELS } from "../../model/labels/table.ts";
import { timestampMs } from "../../model/time.ts";
import { ApiError } from "../api-error.ts";
import {
  baseNameOf,
  nextVersion,
  versionLabelsIn,
  versionsOf,
  type StackVersion,
  type StoredVersion,
} from "../../model/labels/stack-versions.ts";

const slowHash = promisify<Uint8Array, string, number, Buffer>(scrypt);

/** Fields common to secret and config specs. */
export interface StoredSpec {
  readonly annotations?: Annotations | undefined;
  readonly data: Uint8Array;
}

export interface Stored<Spec extends StoredSpec> {
  readonly id: string;
  readonly meta?: Meta | undefined;
  readonly spec?: Spec | undefined;
}

/** Operations that rotation needs on secrets or configs. */
export interface StoredAccess<Spec extends StoredSpec, T extends Stored<Spec>> {
  readonly withLabels: (labels: Readonly<Record<string, string>>) => Promise<readonly T[]>;
  readonly create: (spec: Spec) => Promise<void>;
  readonly update: (current: T, spec: Spec) => Promise<void>;
  readonly remove: (id: string) => Promise<void>;
  readonly withSpec: (stored: T, spec: Spec) => T;
  readonly annotated: (spec: Spec, annotations: Annotations) => Spec;
}

/**
 * Resolves the base name of a stack's secret or config to its newest version. `docker stack deploy`
 * looks it up by that name and expects the data it last sent.
 */
export async function newestVersion<Spec extends StoredSpec, T extends Stored<Spec>>(
  access: StoredAccess<Spec, T>,
  stored: T,
  reference: string,
): Promise<T> {
  const { name, labels } = annotationsOf(stored);
  const stack = labels[STACK_LABEL];
  if (name !== reference || stack === undefined) return stored;
  const versions = await access.withLabels({ [LABELS.stackBase.key]: name, [STACK_LABEL]: stack });
  return versionsOf(name, [stored, ...versions].map(versionOf))[0]?.stored ?? stored;
}

/** Replaces each object listed in `names` with its newest version, shown under the base name. */
export async function resolveNewestVersions<Spec extends StoredSpec, T extends Stored<Spec>>(
  access: StoredAccess<Spec, T>,
  found: readonly T[],
  names: readonly string[],
): Promise<readonly T[]> {
  const results: T[] = [];
  for (const stored of found) {
    const own = annotationsOf(stored);
    const newest = names.includes(own.name)
      ? await newestVersion(access, stored, own.name)
      : stored;
    const annotations = makeAnnotations({ ...annotationsOf(newest), name: own.name });
    const isOwn = newest === stored || newest.spec === undefined;
    results.push(
      isOwn ? stored : access.withSpec(newest, access.annotated(newest.spec, annotations)),
    );
  }
  return results;
}

/**
 * Updates a secret or config. Data is immutable, so if a stack sends new data, this creates a new
 * version. Unused versions are removed, except for the previous one.
 */
export async function updateOrRotate<Spec extends StoredSpec, T extends Stored<Spec>>(
  access: StoredAccess<Spec, T>,
  current: T,
  spec: Spec,
): Promise<void> {
  const { name, labels, createdAtMs } = versionOf(current);
  const base = baseNameOf(name, labels);
  const asked = spec.annotations ?? makeAnnotations();
  if (asked.name !== base) return access.update(current, spec);
  // Clients that use the base name are unaware of versions.
  const specOf = (version: StackVersion): Spec =>
    access.annotated(spec, {
      ...asked,
      ...version,
      labels: { ...asked.labels, ...version.labels },
    });
  try {
    await access.update(current, specOf({ name, labels: versionLabelsIn(labels) }));
    return;
  } catch (error) {
    if (labels[STACK_LABEL] === undefined || reasonOf(error) !== "labelsOnly") throw error;
  }
  const digest = await slowHash(spec.data, stackDigestSalt(base), STACK_DIGEST_BYTES);
  const versions = (await access.withLabels({ [LABELS.stackBase.key]: base })).map(versionOf);
  await access.create(specOf(nextVersion(base, digest.toString("hex"), versions)));
  for (const { stored } of versions.filter((each) => each.createdAtMs < createdAtMs)) {
    await access.remove(stored.id).catch((error: unknown) => {
      if (!(error instanceof ApiError)) throw error; // Skip versions that a service still uses.
    });
  }
}

function annotationsOf<Spec extends StoredSpec>({ spec }: Stored<Spec>): Annotations {
  return spec?.annotations ?? makeAnnotations();
}

function versionOf<T extends Stored<StoredSpec>>(stored: T): StoredVersion & { stored: T } {
  return { ...annotationsOf(stored), createdAtMs: timestampMs(stored.meta?.createdAt), stored };
}
