import { createHash } from "node:crypto";
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { OperationalError } from "../../../base/errors.ts";
import type { ApiToken } from "../../../model/generated/types.ts";
import { TOKEN_PREFIX, parseToken, type TokenParts } from "../../../model/node/api-token.ts";
import { parseGrant } from "../../../security/access/role.ts";
import { ApiError } from "../../api-error.ts";
import { callerAt, type Identity } from "../admit.ts";
import type { TokenAccess } from "./token-access.ts";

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
  let unwatch: () => void;
  try {
    const { name, secret } = takeToken(request);
    const checker = tokens.checker();
    token = await checker.check(name, hashOfSecret(secret), closeSignalOf(request.socket));
    unwatch = checker.watch(token, () => request.socket.destroy());
  } catch (error) {
    return serve(() => {
      throw error;
    });
  }
  const { name, role, stacks } = token;
  try {
    // `serve` would miss the end of a connection that closed during the check.
    if (!request.socket.destroyed)
      await serve(() => ({ kind: "token", name, grant: parseGrant(role, stacks) }));
  } finally {
    unwatch();
  }
}

const closeSignals = new WeakMap<Socket, AbortSignal>();

/** The requests of a connection share one signal. */
function closeSignalOf(socket: Socket): AbortSignal {
  const known = closeSignals.get(socket);
  if (known) return known;
  const controller = new AbortController();
  socket.once("close", () =>
    controller.abort(new OperationalError("cancelled", "The client disconnected")),
  );
  closeSignals.set(socket, controller.signal);
  return controller.signal;
}

/** For other listeners. Ignoring a token would give its client the listener's rights instead. */
export function callerWithoutToken({ headers, socket }: IncomingMessage): Identity {
  if (headers.authorization?.includes(TOKEN_PREFIX) !== true) return callerAt(socket);
  return refuse("This address accepts no tokens: use one that skeind serves with ,auth=token");
}

/** Removes the header, so that no route or engine receives it. */
function takeToken({ headers, rawHeaders }: IncomingMessage): TokenParts {
  const [, text] = /^Bearer +(.*)$/i.exec(headers.authorization ?? "") ?? [];
  delete headers.authorization;
  for (let at = rawHeaders.length - 2; at >= 0; at -= 2)
    if (rawHeaders[at]?.toLowerCase() === "authorization") rawHeaders.splice(at, 2);
  if (text === undefined)
    refuse('This address needs a token: set SKEIN_TOKEN, or send "Authorization: Bearer TOKEN"');
  return (
    parseToken(text) ?? refuse('The token is malformed: copy all that "skein token create" printed')
  );
}

function refuse(message: string): never {
  throw new ApiError(401, message);
}
