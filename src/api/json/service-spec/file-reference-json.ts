import {
  makeConfigReference,
  makeFileTarget,
  makeRuntimeTarget,
  makeSecretReference,
  type ConfigReference,
  type FileTarget,
  type RuntimeTarget,
  type SecretReference,
} from "../../../model/generated/types.ts";
import { badRequest } from "../../api-error.ts";
import {
  always,
  mapped,
  named,
  nullable,
  omitEmpty,
  record,
  type JsonCodec,
} from "../codec/json-codec.ts";
import { text, uint32 } from "../codec/values.ts";

const fileTarget: JsonCodec<FileTarget> = record(makeFileTarget, {
  name: always("Name", text),
  uid: always("UID", text),
  gid: always("GID", text),
  mode: always("Mode", uint32),
});

const runtimeTarget: JsonCodec<RuntimeTarget> = record(makeRuntimeTarget, {});

export const secretReference: JsonCodec<SecretReference> = named(
  "SecretReference",
  record(makeSecretReference, {
    file: nullable("File", fileTarget),
    secretId: always("SecretID", text),
    secretName: always("SecretName", text),
  }),
);

export const configReference: JsonCodec<ConfigReference> = named(
  "ConfigReference",
  mapped(
    record(makeConfigReference, {
      file: omitEmpty("File", fileTarget),
      runtime: omitEmpty("Runtime", runtimeTarget),
      configId: always("ConfigID", text),
      configName: always("ConfigName", text),
    }),
    (reference) => {
      if (!reference.file && !reference.runtime) {
        return badRequest("invalid Config: either File or Runtime should be set");
      }
      if (reference.file && reference.runtime) {
        return badRequest("invalid Config: cannot specify both File and Runtime");
      }
      return reference;
    },
    (reference) => reference,
  ),
);
