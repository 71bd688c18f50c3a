import type { Integer } from "../../../base/integer.ts";
import {
  makeDiscreteGenericResource,
  makeGenericResource,
  makeNamedGenericResource,
  makeResourceRequirements,
  makeResources,
  type GenericResource,
  type ResourceRequirements,
  type Resources,
} from "../../../model/generated/types.ts";
import { mapped, named, omitEmpty, record, type JsonCodec } from "../codec/json-codec.ts";
import { int64, int64IfSet, listOf, text } from "../codec/values.ts";

const genericResource: JsonCodec<GenericResource> = named(
  "GenericResource",
  record(makeGenericResource, {
    namedResourceSpec: omitEmpty(
      "NamedResourceSpec",
      record(makeNamedGenericResource, {
        kind: omitEmpty("Kind", text),
        value: omitEmpty("Value", text),
      }),
    ),
    discreteResourceSpec: omitEmpty(
      "DiscreteResourceSpec",
      record(makeDiscreteGenericResource, {
        kind: omitEmpty("Kind", text),
        value: omitEmpty("Value", int64),
      }),
    ),
  }),
);

export const genericResources: JsonCodec<readonly GenericResource[]> = listOf(genericResource);

/** Used for node capacity and task reservations. */
export const resources: JsonCodec<Resources> = record(makeResources, {
  nanoCpus: omitEmpty("NanoCPUs", int64),
  memoryBytes: omitEmpty("MemoryBytes", int64),
  generic: omitEmpty("GenericResources", genericResources),
});

/** The model stores `pids` in the container spec. */
interface LimitShape {
  readonly nanoCpus: Integer;
  readonly memoryBytes: Integer;
  readonly pids: Integer;
}

interface RequirementsShape {
  readonly limits?: LimitShape | undefined;
  readonly reservations?: Resources | undefined;
  readonly swapBytes?: Integer | undefined;
  readonly memorySwappiness?: Integer | undefined;
}

/** Combines the two model fields that make up the API's `Resources`. */
export interface Requirements {
  readonly resources: ResourceRequirements | undefined;
  readonly pidsLimit: Integer;
}

export const requirements: JsonCodec<Requirements> = named(
  "ResourceRequirements",
  mapped(
    record<RequirementsShape>((fields) => fields, {
      limits: omitEmpty(
        "Limits",
        record<LimitShape>((fields) => ({ nanoCpus: 0, memoryBytes: 0, pids: 0, ...fields }), {
          nanoCpus: omitEmpty("NanoCPUs", int64),
          memoryBytes: omitEmpty("MemoryBytes", int64),
          pids: omitEmpty("Pids", int64),
        }),
      ),
      reservations: omitEmpty("Reservations", resources),
      swapBytes: omitEmpty("SwapBytes", int64IfSet),
      memorySwappiness: omitEmpty("MemorySwappiness", int64IfSet),
    }),
    ({ limits, ...others }) => ({
      resources: makeResourceRequirements({
        ...others,
        ...(limits && {
          limits: makeResources({ nanoCpus: limits.nanoCpus, memoryBytes: limits.memoryBytes }),
        }),
      }),
      pidsLimit: limits?.pids ?? 0,
    }),
    ({ resources: all, pidsLimit }) => ({
      limits:
        all.limits || pidsLimit !== 0
          ? {
              nanoCpus: all.limits?.nanoCpus ?? 0,
              memoryBytes: all.limits?.memoryBytes ?? 0,
              pids: pidsLimit,
            }
          : undefined,
      reservations: all.reservations,
      swapBytes: all.swapBytes,
      memorySwappiness: all.memorySwappiness,
    }),
  ),
);
