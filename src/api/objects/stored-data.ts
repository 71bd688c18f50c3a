import type { Driver, DataUseList } from "../../model/generated/types.ts";
import type { ControlCall } from "../control-client.ts";
import { SPECS } from "../http/body-limits.ts";
import { labelsIn, readFilters, valuesOf } from "../http/filters.ts";
import type { JsonCodec } from "../json/codec/json-codec.ts";
import { lookUp, ignoreNotFound } from "./lookup.ts";
import {
  OK,
  json,
  list,
  objectVersion,
  param,
  type ApiResponse,
  type ApiRequest,
  type ApiRoute,
} from "../http/request.ts";
import { refuseEarlyTemplating } from "./spec-versions.ts";
import {
  newestVersion,
  resolveNewestVersions,
  updateOrRotate,
  type Stored,
  type StoredAccess,
  type StoredSpec,
} from "./stack-rotation.ts";
import { ChangesService } from "../../wire/generated/services.ts";
import { ignoreUnimplemented } from "../swarm/old-leader.ts";
import {
  DONE,
  REMOVED,
  VERSION_PARAMETER,
  arrayOf,
  filtersParameter,
  returns,
  created,
} from "../description/operation.ts";
import { objectOf, TEXT } from "../json/codec/schema.ts";

export interface StoredFilters {
  readonly names?: readonly string[];
  readonly namePrefixes?: readonly string[];
  readonly idPrefixes?: readonly string[];
  readonly labels?: Readonly<Record<string, string>>;
}

/** Control calls for secrets or configs, bound to one request. */
export interface StoredCalls<Spec extends StoredSpec, T extends Stored<Spec>> {
  readonly get: (id: string) => Promise<T | undefined>;
  readonly list: (filters: StoredFilters) => Promise<readonly T[]>;
  /** Returns the new id. */
  readonly create: (spec: Spec) => Promise<string>;
  readonly update: (id: string, index: number, spec: Spec) => Promise<void>;
  readonly remove: (id: string) => Promise<void>;
}

/** The parts that differ between secrets and configs. */
export interface StoredKind<Spec extends StoredSpec, T extends Stored<Spec>> {
  readonly noun: "secret" | "config";
  /** Allowed filter keys. */
  readonly filters: readonly string[];
  readonly spec: JsonCodec<Spec>;
  readonly form: JsonCodec<T>;
  readonly calls: (signal: AbortSignal, control: ControlCall) => StoredCalls<Spec, T>;
  readonly withSpec: StoredAccess<Spec, T>["withSpec"];
  readonly annotated: StoredAccess<Spec, T>["annotated"];
}

/** Routes shared by secrets and configs. Source: moby daemon/cluster/{secrets,configs}.go. */
export function storedRoutes<
  Spec extends StoredSpec & { readonly templating?: Driver | undefined },
  T extends Stored<Spec>,
>(kind: StoredKind<Spec, T>): readonly ApiRoute[] {
  const { noun, form } = kind;
  const path = `/${noun}s`;
  return [
    {
      method: "GET",
      path,
      access: `read ${noun}`,
      summary: `List ${noun}s.`,
      query: { filters: filtersParameter(kind.filters) },
      answers: returns(`The ${noun}s.`, arrayOf(form.schema)),
      handle: (request) => listObjects(kind, request),
    },
    {
      method: "POST",
      path: `${path}/create`,
      access: `create ${noun}`,
      body: SPECS,
      summary: `Create a ${noun}.`,
      accepts: kind.spec.schema,
      answers: created(objectOf({ ID: TEXT })),
      handle: async (request) => {
        const spec = kind.spec.read(await request.json(), "");
        refuseEarlyTemplating(request.version, noun, spec.templating);
        return json({ ID: await kind.calls(request.signal, request.control).create(spec) }, 201);
      },
    },
    {
      method: "GET",
      path: `${path}/{id}`,
      access: `read ${noun}`,
      summary: `Inspect a ${noun} by id, name or id prefix.`,
      answers: returns(`The ${noun}.`, form.schema),
      handle: async (request) => json(form.write(await findNewest(kind, request))),
    },
    {
      method: "POST",
      path: `${path}/{id}/update`,
      access: `update ${noun}`,
      body: SPECS,
      summary: `Change a ${noun}'s labels. In a stack, new data creates a new version.`,
      query: { version: VERSION_PARAMETER },
      accepts: kind.spec.schema,
      answers: DONE,
      handle: (request) => update(kind, request),
    },
    {
      method: "DELETE",
      path: `${path}/{id}`,
      access: `delete ${noun}`,
      summary: `Remove a ${noun} that no service uses.`,
      answers: REMOVED,
      handle: (request) => removeObject(kind, request),
    },
  ];
}

async function listObjects<Spec extends StoredSpec, T extends Stored<Spec>>(
  kind: StoredKind<Spec, T>,
  request: ApiRequest,
): Promise<ApiResponse> {
  const filters = readFilters(request, kind.filters);
  const found = await kind.calls(request.signal, request.control).list({
    names: valuesOf(filters, "names"),
    namePrefixes: valuesOf(filters, "name"),
    idPrefixes: valuesOf(filters, "id"),
    labels: labelsIn(filters, "label"),
  });
  const results = await resolveNewestVersions(
    access(kind, request),
    found,
    valuesOf(filters, "name"),
  );
  return list(kind.form, results);
}

function access<Spec extends StoredSpec, T extends Stored<Spec>>(
  { calls, withSpec, annotated }: StoredKind<Spec, T>,
  { signal, control }: ApiRequest,
  index = 0,
): StoredAccess<Spec, T> {
  const { list, create, update, remove } = calls(signal, control);
  let needed: DataUseList | undefined;
  return {
    withLabels: (labels) => list({ labels }),
    create: async (spec) => {
      await create(spec);
    },
    update: ({ id }, spec) => update(id, index, spec),
    remove: async (id) => {
      needed ??= await control(ChangesService.ListDataUses, {}, signal).catch(ignoreUnimplemented);
      if (!needed?.uses.some((use) => use.id === id)) await remove(id);
    },
    withSpec,
    annotated,
  };
}

function find<Spec extends StoredSpec, T extends Stored<Spec>>(
  { noun, calls }: StoredKind<Spec, T>,
  request: ApiRequest,
): Promise<T> {
  const { get, list } = calls(request.signal, request.control);
  return lookUp(
    {
      kind: noun,
      byId: (id) => ignoreNotFound(get(id)),
      byName: (name) => list({ names: [name] }),
      byPrefix: (prefix) => list({ idPrefixes: [prefix] }),
    },
    param(request, "id"),
  );
}

async function findNewest<Spec extends StoredSpec, T extends Stored<Spec>>(
  kind: StoredKind<Spec, T>,
  request: ApiRequest,
): Promise<T> {
  const found = await find(kind, request);
  return newestVersion(access(kind, request), found, param(request, "id"));
}

async function removeObject<Spec extends StoredSpec, T extends Stored<Spec>>(
  kind: StoredKind<Spec, T>,
  request: ApiRequest,
): Promise<ApiResponse> {
  const { id } = await find(kind, request);
  await kind.calls(request.signal, request.control).remove(id);
  return { kind: "empty", status: 204 };
}

async function update<Spec extends StoredSpec, T extends Stored<Spec>>(
  kind: StoredKind<Spec, T>,
  request: ApiRequest,
): Promise<ApiResponse> {
  const spec = kind.spec.read(await request.json(), "");
  const index = objectVersion(request, kind.noun);
  const [found, objects] = [await find(kind, request), access(kind, request, index)];
  // A client that has read a base name has the newest version's index.
  const isFound = found.meta?.version?.index === index;
  const current = isFound ? found : await newestVersion(objects, found, param(request, "id"));
  await updateOrRotate(objects, current, spec);
  return OK;
}
