import type { ApiRoot, ApiToken } from "../../model/generated/types.ts";
import { TOKEN_KIND } from "../../model/access/api-token.ts";
import { gauge, type MetricFamily } from "../../system/metrics.ts";
import { ApiRootCodec, ApiTokenCodec } from "../../wire/generated/codecs.ts";
import { ResourceKind } from "../replicated-store/resources.ts";
import type { ReadTx, WriteTx } from "../store/store.ts";

export const TOKENS = new ResourceKind(TOKEN_KIND, ApiTokenCodec);

/** Not the nodes' CA, which also signs for workers: they could pose as the API and collect tokens. */
const ROOTS = new ResourceKind("skein.v1.ApiRoot", ApiRootCodec);
const ROOT_KEY = "cluster";

export function readApiRoot(tx: ReadTx): ApiRoot | undefined {
  return ROOTS.get(tx, ROOT_KEY);
}

export function writeApiRoot(tx: WriteTx, root: ApiRoot): void {
  ROOTS.put(tx, ROOT_KEY, root);
}

export function allTokens(tx: ReadTx): readonly ApiToken[] {
  return TOKENS.keys(tx)
    .toSorted()
    .flatMap((name) => TOKENS.get(tx, name) ?? []);
}

export function tokenMetrics(tx: ReadTx): readonly MetricFamily[] {
  const samples = allTokens(tx).map(
    ({ name, role, expiresMs }) => [{ name, role }, expiresMs / 1000] as const,
  );
  return [gauge("skein_token_expiry_timestamp_seconds", "Expiry of an API token.", samples)];
}
