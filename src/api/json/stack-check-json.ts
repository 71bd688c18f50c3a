import {
  makeCheckStackRequest,
  makeStackProblem,
  type CheckStackRequest,
  type StackProblem,
} from "../../model/generated/types.ts";
import { always, named, omitEmpty, record, type JsonCodec } from "./codec/json-codec.ts";
import { listed, listOf, text } from "./codec/values.ts";
import { networkCreateRequest, type NetworkCreateRequest } from "./network-resource-json.ts";
import { serviceSpec } from "./service-spec/service-spec-json.ts";
import { configSpec, secretSpec } from "./stored-data-json.ts";

interface StackChanges extends Omit<CheckStackRequest, "networks"> {
  readonly networks: readonly NetworkCreateRequest[];
}

export const stackChanges: JsonCodec<StackChanges> = named(
  "StackChanges",
  record<StackChanges>((fields) => ({ ...makeCheckStackRequest(), networks: [], ...fields }), {
    removedServiceIds: omitEmpty("RemovedServiceIDs", listOf(text)),
    networks: omitEmpty("Networks", listOf(networkCreateRequest)),
    secrets: omitEmpty("Secrets", listOf(secretSpec)),
    configs: omitEmpty("Configs", listOf(configSpec)),
    services: omitEmpty("Services", listOf(serviceSpec)),
  }),
);

export const stackProblem: JsonCodec<StackProblem> = named(
  "StackProblem",
  record(makeStackProblem, {
    kind: always("Kind", listed()),
    name: always("Name", text),
    field: always("Field", listed()),
    message: always("Message", text),
  }),
);
