import { createHash, timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { memoize } from "../../base/object/memoize.ts";
import { OperationalError } from "../../base/errors.ts";
import type { ApiToken } from "../../model/generated/types.ts";
import { TOKEN_PREFIX, parseToken, type TokenParts } from "../../model/access/api-token.ts";
import { parseGrant, type Grant } from "../../model/access/rules/role.ts";
import { ApiError } from "../api-error.ts";
import { callerAt, type Identity } from "./admit.ts";
import type { TokenAccess } from "./token-access.ts";
import { isPattern } from "../../model/access/rules/patterns.ts";
import { ok, type Result } from "../../base/result.ts";

/** A fast hash is enough, because a secret has 256 random bits. */
export function hashOfSecret(secret: string): string {
  return createHash("sha256").update(secret).digest("hex");
}

/**
 * Checks the request's token, and closes the connection if the token becomes invalid during `serve`.
 * A refusal is thrown by `identify`, so that it passes through `admit` and the audit log.
 */
export async function withBearer(
  request: IncomingMessage,
  tokens: TokenAccess,
  serve: (identify: () => Identity) => Promise<void>,
): Promise<void> {
  let token: ApiToken;
  let previews: readonly string[] | undefined;
  let unwatch: () => void;
  try {
    const connection = connectionOf(request.socket);
    const { name, hash } = hashedToken(connection, takeHeader(request));
    const checker = tokens.checker();
    token = await checker.check(name, hash, connection.signal);
    if (token.stacks.some(isPattern)) previews = await checker.previews(token, connection.signal);
    unwatch = checker.watch(token, () => request.socket.destroy());
  } catch (error) {
    return serve(() => {
      throw error;
    });
  }
  try {
    // `serve` would miss the end of a connection that closed during the check.
    if (!request.socket.destroyed)
      await serve(() => ({ kind: "token", name: token.name, grant: grantOf(token, previews) }));
  } finally {
    unwatch();
  }
}

function grantOf(
  { role, stacks, domain }: ApiToken,
  previews: readonly string[] | undefined,
): Result<Grant, string> {
  const grant = parseGrant(role, stacks, { isToken: true });
  if (!grant.ok || !previews) return grant;
  return ok({ ...grant.value, previews, ...(domain !== "" && { domain }) });
}

interface Connection {
  /** Aborts when the connection closes. */
  readonly signal: AbortSignal;
  /** The last token, so that it is not parsed and hashed for every request. */
  last?: { readonly header: Buffer; readonly name: string; readonly hash: string };
}

const connectionOf = memoize((socket: Socket): Connection => {
  const controller = new AbortController();
  socket.once("close", () =>
    controller.abort(new OperationalError("cancelled", "The client disconnected")),
  );
  return { signal: controller.signal };
});

/** For other listeners. Ignoring a token would give its client the listener's rights instead. */
export function callerWithoutToken({ headers, socket }: IncomingMessage): Identity {
  if (headers.authorization?.includes(TOKEN_PREFIX) !== true) return callerAt(socket);
  return refuse("This address accepts no tokens: use a manager's port for tokens");
}

/** Removes the header, so that no route or engine receives it. */
function takeHeader({ headers, rawHeaders }: IncomingMessage): Buffer {
  const header = Buffer.from(headers.authorization ?? "");
  delete headers.authorization;
  for (let at = rawHeaders.length - 2; at >= 0; at -= 2)
    if (rawHeaders[at]?.toLowerCase() === "authorization") rawHeaders.splice(at, 2);
  return header;
}

function hashedToken(connection: Connection, header: Buffer): NonNullable<Connection["last"]> {
  const { last } = connection;
  // A proxy may send the requests of several clients on one connection.
  if (last?.header.length === header.length && timingSafeEqual(last.header, header)) return last;
  const { name, secret } = parseHeader(header.toString());
  return (connection.last = { header, name, hash: hashOfSecret(secret) });
}

function parseHeader(header: string): TokenParts {
  const [, text] = /^Bearer +(.*)$/i.exec(header) ?? [];
  if (text === undefined)
    refuse('This address needs a token: set SKEIN_TOKEN, or send "Authorization: Bearer TOKEN"');
  return (
    parseToken(text) ?? refuse('The token is malformed: copy all that "skein token create" printed')
  );
}

function refuse(message: string): never {
  throw new ApiError(401, message);
}
