import { scryptSync } from "node:crypto";
import { reasonOf, errorCodeOf } from "../../../../base/errors.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Config, Secret } from "../../../../cli/engine-api/stored-data.ts";
import {
  STACK_DIGEST_BYTES,
  STACK_LABEL,
  stackDigestSalt,
} from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import type { StoredId } from "./container-spec.ts";
import type { DataSpec } from "../files/stack-data.ts";
import { listStackObjects } from "./stack-labels.ts";
import {
  baseNameOf,
  matchDigest,
  nextVersion,
  versionLabelsIn,
  versionsOf,
  type DataMatch,
  type StackVersion,
} from "../../../../model/labels/stack-versions.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import type { DataUse } from "../../../../model/generated/types.ts";
import { dataUse } from "../../../../api/json/plan-json.ts";
import { listOf } from "../../../../api/json/codec/values.ts";

type SecretOrConfig = Secret | Config;
type Kind = "secrets" | "configs";

/** A secret or config that has been superseded or removed from the Compose files. */
export interface OldVersion extends StoredId {
  /** Name without the version suffix. */
  readonly base: string;
}

export interface AppliedVersions {
  readonly byKey: ReadonlyMap<string, StoredId>;
  /** Versions in the stack that this deployment does not use. */
  readonly old: readonly OldVersion[];
}

/**
 * Creates a stack's secrets or configs, reusing unchanged ones. Stored data is immutable, so
 * changed data becomes a new object named NAME-DIGEST. Running tasks keep the old version until
 * they are replaced.
 */
export async function applyVersions(
  client: EngineClient,
  kind: Kind,
  stack: string,
  options: { readonly specs: readonly DataSpec[]; readonly say: (line: string) => void },
): Promise<AppliedVersions> {
  const existing = await listStackObjects<SecretOrConfig>(client, kind, stack);
  const byKey = new Map<string, StoredId>();
  for (const desired of options.specs) {
    const { same, likely, next } = choose(kind, existing, desired);
    const kept = same ?? (await compareOnDaemon(client, stack, likely, desired));
    const labels = labelsOf(kind, stack, desired);
    const applied = kept
      ? await updateLabels(client, kind, kept, labels)
      : await create(client, kind, { ...desired, labels }, next(), options.say);
    byKey.set(desired.key, applied);
  }
  const used = new Set([...byKey.values()].map(({ id }) => id));
  const old = existing
    .filter(({ ID: id }) => !used.has(id))
    .map(({ ID: id, Spec: { Name: name, Labels: labels } }) => ({
      id,
      name,
      base: baseNameOf(name, labels),
    }));
  return { byKey, old };
}

/** The newest versions that have, or may have, the desired data. `next` names a new one. */
interface Choice {
  readonly same: SecretOrConfig | undefined;
  readonly likely: SecretOrConfig | undefined;
  readonly next: () => StackVersion;
}

function choose(kind: Kind, existing: readonly SecretOrConfig[], desired: DataSpec): Choice {
  const { base } = desired;
  const all = existing.map((stored) => {
    const { Name: name, Labels: labels = {} } = stored.Spec;
    return { name, labels, createdAtMs: Date.parse(stored.CreatedAt), stored };
  });
  const versions = versionsOf(base, all);
  const find = (match: DataMatch): SecretOrConfig | undefined =>
    versions.find(({ stored }, index) => matchOf(kind, stored, desired, index === 0) === match)
      ?.stored;
  const next = (): StackVersion =>
    versions.length === 0
      ? { name: base, labels: {} }
      : nextVersion(base, digestOf(desired), versions);
  return { same: find("same"), likely: find("likely"), next };
}

function matchOf(
  kind: Kind,
  { Spec: spec }: SecretOrConfig,
  desired: DataSpec,
  isNewest: boolean,
): DataMatch {
  const { data, driver, templateDriver } = desired;
  if (spec.Templating?.Name !== templateDriver) return "other";
  if (kind === "configs")
    return (spec.Data ?? "") === Buffer.from(data ?? []).toString("base64") ? "same" : "other";
  if (!data && "Driver" in spec && spec.Driver.Name === driver?.Name) return "same";
  return matchDigest(spec.Labels, digestOf(desired), isNewest);
}

/**
 * Predicts the name that `applyVersions` will use. Returns the ID too if that version exists. A check
 * gets a new version for a deployer's, which the leader refuses to some services until it is compared.
 */
export function planVersion(
  kind: Kind,
  existing: readonly SecretOrConfig[],
  desired: DataSpec,
  { isCheck = false }: { readonly isCheck?: boolean } = {},
): { readonly name: string; readonly id?: string } {
  const { same, likely, next } = choose(kind, existing, desired);
  const kept = same ?? likely;
  // Only admins see the label of the writer.
  return kept && !(isCheck && LABELS.writer.isSet(kept.Spec.Labels))
    ? { name: kept.Spec.Name, id: kept.ID }
    : { name: next().name };
}

/**
 * Returns the version with the desired data if `secret` has no digest that can be trusted.
 * An update with the same data succeeds. With other data, Docker rejects it and Skein creates a version.
 */
async function compareOnDaemon(
  client: EngineClient,
  stack: string,
  secret: Secret | undefined,
  desired: DataSpec,
): Promise<Secret | undefined> {
  if (!desired.data || !secret) return undefined;
  const { ID: id, Version: version, Spec: spec } = secret;
  try {
    const update = { ...spec, Data: Buffer.from(desired.data).toString("base64") };
    await client.post(`/secrets/${id}/update`, update, { query: { version: version.Index } });
  } catch (error) {
    if (reasonOf(error) === "labelsOnly") return undefined;
    throw error;
  }
  const existing = await listStackObjects<Secret>(client, "secrets", stack);
  return (
    choose("secrets", existing, desired).same ??
    existing.find((each) => each.ID === id && each.Version.Index !== version.Index)
  );
}

async function create(
  client: EngineClient,
  kind: Kind,
  desired: DataSpec,
  { name, labels }: StackVersion,
  say: (line: string) => void,
): Promise<StoredId> {
  say(`Creating ${kind.slice(0, -1)} ${name}`);
  const { ID: id } = await client.post<{ readonly ID: string }>(`/${kind}/create`, {
    Name: name,
    Labels: { ...desired.labels, ...labels },
    ...(desired.data && { Data: Buffer.from(desired.data).toString("base64") }),
    ...driversOf(desired),
  });
  return { id, name };
}

/** Returns the `Driver` and `Templating` fields of a create request. */
export function driversOf({ driver, templateDriver }: DataSpec): object {
  return {
    ...(driver && { Driver: driver }),
    ...(templateDriver !== undefined && { Templating: { Name: templateDriver } }),
  };
}

function labelsOf(kind: Kind, stack: string, desired: DataSpec): Labels {
  const digest = kind === "secrets" && { [LABELS.stackDigest.key]: digestOf(desired) };
  return { ...desired.labels, [STACK_LABEL]: stack, ...digest };
}

/** Labels are the only mutable part of a secret or config. */
async function updateLabels(
  client: EngineClient,
  kind: Kind,
  { ID: id, Version: version, Spec: spec }: SecretOrConfig,
  labels: Labels,
): Promise<StoredId> {
  const update = { ...spec, Labels: { ...versionLabelsIn(spec.Labels ?? {}), ...labels } };
  if (!deepEqual(update, spec))
    await client.post(`/${kind}/${id}/update`, update, { query: { version: version.Index } });
  return { id, name: spec.Name };
}

/** Cached because scrypt is slow, and each digest is compared with every version. */
const DIGESTS = new WeakMap<DataSpec, string>();

function digestOf(desired: DataSpec): string {
  const { base, driver, data = JSON.stringify(driver ?? {}) } = desired;
  const digest =
    DIGESTS.get(desired) ??
    scryptSync(data, stackDigestSalt(base), STACK_DIGEST_BYTES).toString("hex");
  DIGESTS.set(desired, digest);
  return digest;
}

/** Removes the old secrets or configs that no service needs, and returns their names. */
export async function removeUnused(
  client: EngineClient,
  kind: Kind,
  old: readonly StoredId[],
): Promise<readonly string[]> {
  if (old.length === 0) return [];
  const used = new Set((await listDataUses(client)).map(({ id }) => id));
  const unused = old.filter(({ id }) => !used.has(id));
  for (const { id } of unused) await client.delete(`/${kind}/${id}`);
  return unused.map(({ name }) => name);
}

/** Docker and older leaders lack the route, and reveal only the last two specs. */
export async function listDataUses(client: EngineClient): Promise<readonly DataUse[]> {
  const uses = await client.get<unknown[]>("/swarm/data-uses").catch((error: unknown) => {
    // An older daemon takes it for a request to the engine, which a deployer may not make.
    if (!["notFound", "permissionDenied"].includes(errorCodeOf(error))) throw error;
    return undefined;
  });
  if (uses) return listOf(dataUse).read(uses, "");
  return (await client.get<Service[]>("/services")).flatMap((service) =>
    [service.Spec, service.PreviousSpec].flatMap((spec) => {
      const container = spec?.TaskTemplate.ContainerSpec;
      return [
        ...(container?.Secrets ?? []).map(({ SecretID }) => SecretID),
        ...(container?.Configs ?? []).map(({ ConfigID }) => ConfigID),
      ].map((id) => ({ id, serviceId: service.ID, endsWithUpdate: spec !== service.Spec }));
    }),
  );
}
