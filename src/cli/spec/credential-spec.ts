import type { EngineClient } from "../client/client.ts";
import type { ConfigReference, ServiceSpec } from "../engine-api.ts";
import type { CredentialSpecFlag } from "../flags/credential-spec.ts";
import { idsOf } from "./references.ts";

/**
 * Sets the credential spec of a service's containers; undefined leaves it as it is. One that is a config is
 * also one of the service's configs, for the engine to read.
 */
export async function withCredentialSpec(
  client: EngineClient,
  spec: ServiceSpec,
  source: CredentialSpecFlag | undefined,
): Promise<ServiceSpec> {
  if (source === undefined) return spec;
  const { ContainerSpec: container = {} } = spec.TaskTemplate;
  const { CredentialSpec: _replaced, ...privileges } = container.Privileges ?? {};
  const configs = (container.Configs ?? []).filter(({ Runtime: runtime }) => runtime === undefined);
  const config = "Config" in source ? await runtimeConfig(client, source.Config ?? "") : undefined;
  const credentials = config ? { Config: config.ConfigID } : source;
  const isRemoved = Object.keys(source).length === 0;
  return {
    ...spec,
    TaskTemplate: {
      ...spec.TaskTemplate,
      ContainerSpec: {
        ...container,
        Configs: config ? [...configs, config] : configs,
        Privileges: isRemoved ? privileges : { ...privileges, CredentialSpec: credentials },
      },
    },
  };
}

async function runtimeConfig(client: EngineClient, name: string): Promise<ConfigReference> {
  const ids = await idsOf(client, "config", [name]);
  return { Runtime: {}, ConfigID: ids.get(name) ?? "", ConfigName: name };
}
