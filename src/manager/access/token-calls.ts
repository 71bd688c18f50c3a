import { OperationalError } from "../../base/errors.ts";
import {
  makeApiToken,
  type ApiRoot,
  type CreateTokenRequest,
} from "../../model/generated/types.ts";
import { formatCaller } from "../../model/access/caller.ts";
import { GATES } from "../../model/node/feature-gate.ts";
import { newId } from "../../system/entropy.ts";
import { serve, type Route } from "../../system/rpc.ts";
import { TokensService } from "../../wire/generated/services.ts";
import { onBehalfOf, type ControlDeps } from "../control-api/control-deps.ts";
import type { WriteTx } from "../store/store.ts";
import { notFound, precondition } from "../validation/refuse.ts";
import { checkGates } from "../validation/validate-features.ts";
import { TOKENS, allTokens, readApiRoot, writeApiRoot } from "./token-records.ts";
import { isBelow, isPattern } from "../../model/access/rules/patterns.ts";
import { LABELS } from "../../model/labels/table.ts";
import { routesOf } from "../../model/proxy/routes.ts";

/** Each token is a series of the metrics. */
const MAX_TOKENS = 1000;

type Deps = Omit<ControlDeps, "members">;

export function tokenCalls(deps: Deps): readonly Route[] {
  const { store, clock } = deps;
  return [
    ...[TokensService.Create, TokensService.CreateWithPatterns].map((method) =>
      serve(method, async (request, context) => {
        const options = onBehalfOf(context);
        const candidate = store.view(readApiRoot) ?? (await createRoot(deps));
        return store.update((tx) => {
          const rootCertificate = ensureRoot(tx, candidate);
          const expiresMs = addToken(tx, request, formatCaller(options.caller), clock.wallMs());
          return { expiresMs, rootCertificate };
        }, options);
      }),
    ),
    serve(TokensService.List, async () => ({
      tokens: store.view(allTokens).map((token) => ({ ...token, hash: "" })),
    })),
    serve(TokensService.Revoke, ({ name }, context) =>
      store.update((tx) => {
        if (!TOKENS.get(tx, name)) notFound("token", name);
        TOKENS.remove(tx, name);
        return {};
      }, onBehalfOf(context)),
    ),
    serve(TokensService.Root, async ({ rotate }, context) => {
      const candidate = (rotate ? undefined : store.view(readApiRoot)) ?? (await createRoot(deps));
      return store.update((tx) => {
        if (rotate) {
          for (const name of TOKENS.keys(tx)) TOKENS.remove(tx, name);
          writeApiRoot(tx, candidate);
        }
        return { certificate: ensureRoot(tx, candidate) };
      }, onBehalfOf(context));
    }),
  ];
}

/** Trust stores confuse roots with equal names. */
function createRoot({ certificates, entropy }: Deps): Promise<ApiRoot> {
  return certificates.createRoot(`Skein API CA ${newId(entropy).slice(0, 8)}`);
}

/** Returns the CA's certificate. A concurrent call may have stored another one than `candidate`. */
function ensureRoot(tx: WriteTx, candidate: ApiRoot): string {
  const stored = readApiRoot(tx);
  if (!stored) writeApiRoot(tx, candidate);
  return (stored ?? candidate).certificate;
}

/** Also removes the expired tokens. Returns the time at which the new one expires. */
function addToken(
  tx: WriteTx,
  { name, hash, role, stacks, domain, lifetimeMs }: CreateTokenRequest,
  createdBy: string,
  nowMs: number,
): number {
  checkGates(tx, [GATES.tokens, ...(stacks.some(isPattern) ? [GATES.previews] : [])]);
  if (domain !== "") checkUnusedDomain(tx, domain);
  for (const token of allTokens(tx)) if (token.expiresMs <= nowMs) TOKENS.remove(tx, token.name);
  if (TOKENS.get(tx, name)) {
    const message = `token ${name} already exists: revoke it, or choose another name`;
    throw new OperationalError("alreadyExists", message);
  }
  if (TOKENS.keys(tx).length >= MAX_TOKENS)
    precondition(`a swarm can have at most ${MAX_TOKENS} tokens: revoke unused ones`);
  const createdMs = Math.floor(nowMs);
  const expiresMs = createdMs + lifetimeMs;
  TOKENS.put(
    tx,
    name,
    makeApiToken({ name, hash, role, stacks, domain, createdMs, expiresMs, createdBy }),
  );
  return expiresMs;
}

/** A preview could take such a name whenever its service is down. */
function checkUnusedDomain(tx: WriteTx, domain: string): void {
  for (const { spec } of tx.services.all()) {
    const route = routesOf(spec).find(({ host }) => isBelow(domain, host));
    if (route && !LABELS.preview.isSet(spec.annotations.labels))
      precondition(
        `Domain: ${spec.annotations.name} routes ${route.host}: give previews a domain of their own, such as pr.${domain}`,
      );
  }
}
