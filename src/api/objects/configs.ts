import {
  makeCreateConfigRequest,
  makeListConfigsRequest,
  makeListConfigsRequest_Filters,
  makeUpdateConfigRequest,
  makeVersion,
  type Config,
  type ConfigSpec,
} from "../../model/generated/types.ts";
import { ControlService } from "../../wire/generated/services.ts";
import type { ControlCall } from "../control-client.ts";
import { config, configSpec } from "../json/stored-data-json.ts";
import type { ApiRoute } from "../http/request.ts";
import { storedRoutes, type StoredCalls } from "./stored-data.ts";

export const CONFIG_FILTERS = ["name", "id", "label"];

/** Routes of `docker config`. Source: moby daemon/cluster/configs.go. */
export function configRoutes(): readonly ApiRoute[] {
  return storedRoutes<ConfigSpec, Config>({
    noun: "config",
    filters: CONFIG_FILTERS,
    spec: configSpec,
    form: config,
    calls: callsOf,
    withSpec: (stored, spec) => ({ ...stored, spec }),
    annotated: (spec, annotations) => ({ ...spec, annotations }),
  });
}

function callsOf(signal: AbortSignal, control: ControlCall): StoredCalls<ConfigSpec, Config> {
  return {
    get: async (configId) => (await control(ControlService.GetConfig, { configId }, signal)).config,
    list: async (filters) => {
      const request = makeListConfigsRequest({ filters: makeListConfigsRequest_Filters(filters) });
      return (await control(ControlService.ListConfigs, request, signal)).configs;
    },
    create: async (spec) => {
      const request = makeCreateConfigRequest({ spec });
      return (await control(ControlService.CreateConfig, request, signal)).config?.id ?? "";
    },
    update: async (configId, index, spec) => {
      const configVersion = makeVersion({ index });
      const request = makeUpdateConfigRequest({ configId, configVersion, spec });
      await control(ControlService.UpdateConfig, request, signal);
    },
    remove: async (configId) => {
      await control(ControlService.RemoveConfig, { configId }, signal);
    },
  };
}
