import {
  makeAnnotations,
  makeMeta,
  makeVersion,
  type Annotations,
  type Meta,
  type Timestamp,
  type Version,
} from "../../model/generated/types.ts";
import {
  always,
  named,
  omitEmpty,
  record,
  type Field,
  type JsonCodec,
} from "./codec/json-codec.ts";
import { NO_TIME, time } from "./time-json.ts";
import { text, textMap, count } from "./codec/values.ts";

export const version: JsonCodec<Version> = named(
  "ObjectVersion",
  record(makeVersion, {
    index: omitEmpty("Index", count),
  }),
);

/** Metadata fields common to all objects. */
export interface MetaShape {
  readonly version: Version;
  readonly createdAt: Timestamp;
  readonly updatedAt: Timestamp;
}

export const metaFields: { readonly [K in keyof MetaShape]: Field<MetaShape[K]> } = {
  version: always("Version", version),
  createdAt: always("CreatedAt", time),
  updatedAt: always("UpdatedAt", time),
};

export function metaShape(meta: Meta | undefined): MetaShape {
  return {
    version: meta?.version ?? makeVersion(),
    createdAt: meta?.createdAt ?? NO_TIME,
    updatedAt: meta?.updatedAt ?? NO_TIME,
  };
}

export function metaOf({ version: at, createdAt, updatedAt }: MetaShape): Meta {
  return makeMeta({ version: at, createdAt, updatedAt });
}

/** The API inlines name and labels into the spec. `Labels` is always present. */
export interface AnnotationsShape {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

export const annotationsFields: {
  readonly [K in keyof AnnotationsShape]: Field<AnnotationsShape[K]>;
} = { name: omitEmpty("Name", text), labels: always("Labels", textMap) };

export const NO_ANNOTATIONS: AnnotationsShape = { name: "", labels: {} };

export function annotationsShape(annotations: Annotations | undefined): AnnotationsShape {
  return { name: annotations?.name ?? "", labels: annotations?.labels ?? {} };
}

export function annotationsOf({ name, labels }: AnnotationsShape): Annotations {
  return makeAnnotations({ name, labels });
}
