import { X509Certificate } from "node:crypto";
import type { ApiToken } from "../../model/generated/types.ts";
import { TOKEN_NAME, formatToken, rootDigestOf } from "../../model/access/api-token.ts";
import { parseGrant } from "../../model/access/rules/role.ts";
import type { Entropy } from "../../system/entropy.ts";
import { TokensService } from "../../wire/generated/services.ts";
import { badRequest } from "../api-error.ts";
import { OK, json, param, strictFlag, type ApiRequest, type ApiRoute } from "../http/request.ts";
import { adviseUpgrade } from "../swarm/old-leader.ts";
import { hashOfSecret } from "./bearer.ts";
import {
  tokenRequest,
  CREATED_TOKEN,
  TOKEN,
  type CreatedTokenJson,
  type TokenJson,
} from "../json/token-json.ts";
import { returns, arrayOf, booleanParameter, DONE } from "../description/operation.ts";
import { objectOf, TEXT } from "../json/codec/schema.ts";
import { isPattern, parseDomain } from "../../model/access/rules/patterns.ts";

const MAX_DAYS = 3650;
const SECRET_BYTES = 32;

const needsUpgrade = adviseUpgrade("manage tokens");

/** Tokens for this API. Not part of Docker's API. */
export function tokenRoutes(entropy: Entropy): readonly ApiRoute[] {
  return [
    {
      method: "GET",
      path: "/skein/tokens",
      access: "read credential",
      summary: "List the API tokens, without their secrets.",
      answers: returns(
        "The tokens.",
        arrayOf(() => TOKEN),
      ),
      handle: async ({ control, signal }) => {
        const { tokens } = await control(TokensService.List, {}, signal).catch(needsUpgrade);
        return json(tokens.map(tokenJson));
      },
    },
    {
      method: "POST",
      path: "/skein/tokens",
      access: "create credential",
      summary: "Create an API token.",
      accepts: tokenRequest.schema,
      answers: returns("The token, which no other response contains.", () => CREATED_TOKEN, 201),
      handle: async (request) => json(await createToken(request, entropy), 201),
    },
    {
      method: "POST",
      path: "/skein/tokens/ca",
      access: "update credential",
      summary: "Get the CA of token listeners, creating it if needed.",
      query: { rotate: booleanParameter("Replace the CA and revoke all tokens.") },
      answers: returns("The certificate in PEM.", () => objectOf({ Certificate: TEXT })),
      handle: async (request) => {
        const { certificate } = await request
          .control(TokensService.Root, { rotate: strictFlag(request, "rotate") }, request.signal)
          .catch(needsUpgrade);
        return json({ Certificate: certificate });
      },
    },
    {
      method: "DELETE",
      path: "/skein/tokens/{name}",
      access: "delete credential",
      summary: "Revoke an API token.",
      answers: DONE,
      handle: async (request) => {
        const name = checkedName(param(request, "name"));
        await request.control(TokensService.Revoke, { name }, request.signal).catch(needsUpgrade);
        return OK;
      },
    },
  ];
}

/** The secret exists only here and in the response: the leader gets its hash. */
async function createToken(request: ApiRequest, entropy: Entropy): Promise<CreatedTokenJson> {
  const body = tokenRequest.read(await request.json(), "");
  if (body.role === "" && body.stacks.length === 0)
    badRequest("Role: give a role, or the stacks of a deployer");
  const grant = parseGrant(body.role || "deployer", body.stacks, { isToken: true });
  const { role, stacks = [] } = grant.ok ? grant.value : badRequest(`Role: ${grant.error}`);
  const parsed = parseDomain(body.domain, stacks);
  const domain = parsed.ok ? parsed.value : badRequest(`Domain: ${parsed.error}`);
  if (body.seconds < 1 || body.seconds > MAX_DAYS * 86_400)
    badRequest(`LifetimeSeconds: a token must last between 1 second and ${MAX_DAYS} days`);
  const randomHex = (bytes: number): string => Buffer.from(entropy.bytes(bytes)).toString("hex");
  const name = checkedName(body.name || `${stacks[0]?.replace("-*", "") ?? role}-${randomHex(3)}`);
  const secret = randomHex(SECRET_BYTES);
  const call = {
    name,
    role,
    stacks,
    domain,
    hash: hashOfSecret(secret),
    lifetimeMs: body.seconds * 1000,
  };
  const { expiresMs, rootCertificate } = await (stacks.some(isPattern)
    ? request
        .control(TokensService.CreateWithPatterns, call, request.signal)
        .catch(adviseUpgrade("create tokens for previews"))
    : request.control(TokensService.Create, call, request.signal).catch(needsUpgrade));
  const rootDigest = rootDigestOf(new X509Certificate(rootCertificate).fingerprint256);
  const token = formatToken({ name, rootDigest, secret });
  return { Name: name, Token: token, ExpiresAt: new Date(expiresMs).toISOString() };
}

/** Does not quote the name, which may be a whole token by mistake. */
function checkedName(name: string): string {
  if (TOKEN_NAME.test(name)) return name;
  return badRequest("Name: use up to 80 letters, digits, dots, dashes and underscores");
}

function tokenJson(token: ApiToken): TokenJson {
  const { name, role, stacks, domain, createdMs, createdBy, expiresMs } = token;
  return {
    Name: name,
    Role: role,
    Stacks: stacks,
    Domain: domain,
    CreatedAt: new Date(createdMs).toISOString(),
    CreatedBy: createdBy,
    ExpiresAt: new Date(expiresMs).toISOString(),
  };
}
