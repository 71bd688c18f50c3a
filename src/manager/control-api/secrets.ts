import {
  makeCreateSecretResponse,
  makeGetSecretResponse,
  makeListSecretsResponse,
  makeRemoveSecretResponse,
  makeSecret,
  makeUpdateSecretResponse,
  type Secret,
} from "../../model/generated/types.ts";
import { newId } from "../../system/entropy.ts";
import { serve, type Route } from "../../system/rpc.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { onBehalfOf, type ControlDeps } from "./control-deps.ts";
import { labelsOf, nameOf } from "../store/filters.ts";
import type { ReadTx } from "../store/store.ts";
import { checkVersion, invalid, notFound } from "../validation/refuse.ts";
import { validateSecretSpec } from "../validation/validate-data.ts";
import { checkOnlyLabels, checkUnused, nameTaken, withLabels, selectData } from "./stored-data.ts";

const NO_DATA = new Uint8Array(0);

/**
 * Routes for secrets. Responses never contain secret data; only nodes whose tasks need it receive
 * it. Internal secrets, such as the keys of the proxy, are not listed.
 */
export function secretCalls({ store, entropy }: ControlDeps): readonly Route[] {
  const getSecret = (id: string): Secret =>
    withoutData(store.view((tx) => tx.secrets.get(id)) ?? notFound("secret", id));
  return [
    serve(ControlService.GetSecret, async ({ secretId }) =>
      makeGetSecretResponse({ secret: getSecret(secretId) }),
    ),
    serve(ControlService.ListSecrets, async ({ filters }) => {
      const found = store.view((tx) => selectData(tx.secrets, filters));
      const secrets = found.filter(({ internal }) => !internal).map(withoutData);
      return makeListSecretsResponse({ secrets });
    }),
    serve(ControlService.CreateSecret, async ({ spec }, context) => {
      validateSecretSpec(spec);
      const id = newId(entropy);
      await store.update((tx) => {
        const name = nameOf(spec.annotations);
        if (tx.secrets.byName(name)) nameTaken("secret", name);
        tx.create("secret", makeSecret({ id, spec }));
      }, onBehalfOf(context));
      return makeCreateSecretResponse({ secret: getSecret(id) });
    }),
    serve(ControlService.UpdateSecret, async ({ secretId, secretVersion, spec }, context) => {
      if (!spec) invalid("spec: a secret spec must be provided");
      await store.update((tx) => {
        const secret = usersSecret(tx, secretId);
        checkOnlyLabels(secret.spec, spec);
        checkVersion(secretVersion, secret.meta);
        tx.update("secret", {
          ...secret,
          spec: withLabels(secret.spec, labelsOf(spec.annotations)),
        });
      }, onBehalfOf(context));
      return makeUpdateSecretResponse({ secret: getSecret(secretId) });
    }),
    serve(ControlService.RemoveSecret, async ({ secretId }, context) => {
      await store.update((tx) => {
        const secret = usersSecret(tx, secretId);
        checkUnused(tx, "secret", secret);
        tx.remove("secret", secretId);
      }, onBehalfOf(context));
      return makeRemoveSecretResponse();
    }),
  ];
}

function usersSecret(tx: ReadTx, id: string): Secret {
  const secret = tx.secrets.get(id) ?? notFound("secret", id);
  if (secret.internal) invalid(`secret ${id} is managed by Skein and cannot be changed or removed`);
  return secret;
}

function withoutData(secret: Secret): Secret {
  return { ...secret, spec: { ...secret.spec, data: NO_DATA } };
}
