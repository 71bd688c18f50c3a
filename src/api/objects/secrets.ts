import {
  makeCreateSecretRequest,
  makeListSecretsRequest,
  makeListSecretsRequest_Filters,
  makeUpdateSecretRequest,
  makeVersion,
  type Secret,
  type SecretSpec,
} from "../../model/generated/types.ts";
import { ControlService } from "../../wire/generated/services.ts";
import type { ControlCall } from "../control-client.ts";
import { secret, secretSpec } from "../json/stored-data-json.ts";
import type { ApiRoute } from "../http/request.ts";
import { storedRoutes, type StoredCalls } from "./stored-data.ts";

export const SECRET_FILTERS = ["names", "name", "id", "label"];

/** Routes of `docker secret`. Source: moby daemon/cluster/secrets.go. */
export function secretRoutes(): readonly ApiRoute[] {
  return storedRoutes<SecretSpec, Secret>({
    noun: "secret",
    filters: SECRET_FILTERS,
    spec: secretSpec,
    form: secret,
    calls: callsOf,
    withSpec: (stored, spec) => ({ ...stored, spec }),
    annotated: (spec, annotations) => ({ ...spec, annotations }),
  });
}

function callsOf(signal: AbortSignal, control: ControlCall): StoredCalls<SecretSpec, Secret> {
  return {
    get: async (secretId) => (await control(ControlService.GetSecret, { secretId }, signal)).secret,
    list: async (filters) => {
      const request = makeListSecretsRequest({ filters: makeListSecretsRequest_Filters(filters) });
      return (await control(ControlService.ListSecrets, request, signal)).secrets;
    },
    create: async (spec) => {
      const request = makeCreateSecretRequest({ spec });
      return (await control(ControlService.CreateSecret, request, signal)).secret?.id ?? "";
    },
    update: async (secretId, index, spec) => {
      const secretVersion = makeVersion({ index });
      const request = makeUpdateSecretRequest({ secretId, secretVersion, spec });
      await control(ControlService.UpdateSecret, request, signal);
    },
    remove: async (secretId) => {
      await control(ControlService.RemoveSecret, { secretId }, signal);
    },
  };
}
