import {
  makeConfig,
  makeCreateConfigResponse,
  makeGetConfigResponse,
  makeListConfigsResponse,
  makeRemoveConfigResponse,
  makeUpdateConfigResponse,
  type Config,
} from "../../model/generated/types.ts";
import { newId } from "../../system/entropy.ts";
import { serve, type Route } from "../../system/rpc.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { onBehalfOf, type ControlDeps } from "./control-deps.ts";
import { labelsOf, nameOf } from "../store/filters.ts";
import { checkVersion, invalid, notFound } from "../validation/refuse.ts";
import { validateConfigSpec } from "../validation/validate-data.ts";
import { checkOnlyLabels, checkUnused, nameTaken, withLabels, selectData } from "./stored-data.ts";

/** Routes for configs. Unlike secrets, configs are returned with their data. */
export function configCalls({ store, entropy }: ControlDeps): readonly Route[] {
  const getConfig = (id: string): Config =>
    store.view((tx) => tx.configs.get(id)) ?? notFound("config", id);
  return [
    serve(ControlService.GetConfig, async ({ configId }) =>
      makeGetConfigResponse({ config: getConfig(configId) }),
    ),
    serve(ControlService.ListConfigs, async ({ filters }) =>
      makeListConfigsResponse({
        configs: store.view((tx) => selectData(tx.configs, filters)),
      }),
    ),
    serve(ControlService.CreateConfig, async ({ spec }, context) => {
      validateConfigSpec(spec);
      const id = newId(entropy);
      await store.update((tx) => {
        const name = nameOf(spec.annotations);
        if (tx.configs.byName(name)) nameTaken("config", name);
        tx.create("config", makeConfig({ id, spec }));
      }, onBehalfOf(context));
      return makeCreateConfigResponse({ config: getConfig(id) });
    }),
    serve(ControlService.UpdateConfig, async ({ configId, configVersion, spec }, context) => {
      if (!spec) invalid("spec: a config spec must be provided");
      await store.update((tx) => {
        const config = tx.configs.get(configId) ?? notFound("config", configId);
        checkOnlyLabels(config.spec, spec);
        checkVersion(configVersion, config.meta);
        tx.update("config", {
          ...config,
          spec: withLabels(config.spec, labelsOf(spec.annotations)),
        });
      }, onBehalfOf(context));
      return makeUpdateConfigResponse({ config: getConfig(configId) });
    }),
    serve(ControlService.RemoveConfig, async ({ configId }, context) => {
      await store.update((tx) => {
        const config = tx.configs.get(configId) ?? notFound("config", configId);
        checkUnused(tx, "config", config);
        tx.remove("config", configId);
      }, onBehalfOf(context));
      return makeRemoveConfigResponse();
    }),
  ];
}
