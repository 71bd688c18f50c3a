import type { ApiRoot, ApiToken } from "../../model/generated/types.ts";
import { TOKEN_KIND } from "../../model/access/api-token.ts";
import { gauge, type MetricFamily } from "../../system/metrics.ts";
import { ApiRootCodec, ApiTokenCodec, PreviewCodec } from "../../wire/generated/codecs.ts";
import { ResourceKind } from "../replicated-store/resources.ts";
import type { ReadTx, WriteTx } from "../store/store.ts";
import { PREVIEW_KIND, isPattern, matchesPattern } from "../../model/access/rules/patterns.ts";

export const TOKENS = new ResourceKind(TOKEN_KIND, ApiTokenCodec);

/** By stack. */
export const PREVIEWS = new ResourceKind(PREVIEW_KIND, PreviewCodec);

/** Returns the previews that the patterns among `stacks` cover. */
export function previewsOf(tx: ReadTx, stacks: readonly string[]): readonly string[] {
  if (!stacks.some(isPattern)) return [];
  return PREVIEWS.keys(tx).filter((name) => matchesPattern(stacks, name));
}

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
