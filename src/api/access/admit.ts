import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { TLSSocket, type PeerCertificate } from "node:tls";
import { memoize } from "../../base/object/memoize.ts";
import { formatCaller, type Caller, LOCK_KEY } from "../../model/access/caller.ts";
import type { Log } from "../../system/log.ts";
import { ApiError } from "../api-error.ts";
import type { Access } from "./access.ts";
import { rejectCrossSite, type BrowserGuard } from "../http/browser-guard.ts";
import { splitVersion } from "../../rpc/engine-api/version.ts";
import { refusalOf } from "../../model/access/rules/permissions.ts";
import { ADMIN, commonGrant, grantOfUnits, type Grant } from "../../model/access/rules/role.ts";
import { ok, type Result } from "../../base/result.ts";
import type { AuditRecord } from "./audit.ts";

const SOCKET_CALLER: Caller = { kind: "local", name: "socket" };
const MAX_NAME_CHARS = 200;

export interface Identity extends Caller {
  /** The rights in the caller's credential, or why they are invalid. Absent if it has none. */
  readonly grant?: Result<Grant, string>;
}

/** A caller that has been admitted. */
export interface Client extends Caller, Grant {}

/** A way for HTTP requests to reach the daemon. */
export interface Entrance {
  readonly name: "api" | "board" | "metrics" | "passage" | "registry" | "waits";
  readonly identify: (request: IncomingMessage) => Identity;
  /** Absent where a web page cannot connect, or can gain nothing. */
  readonly guard?: BrowserGuard | undefined;
  /** Set for the board without `--board-write`. */
  readonly isReadOnly?: boolean;
  /** The most that a client may do. Defaults to admin. */
  readonly grant?: Grant;
  readonly log: Log;
}

/**
 * Identifies the caller and checks that it has `access`. Every HTTP request passes here before it
 * has any effect. Throws 401 or 403.
 */
export function admit(
  request: IncomingMessage,
  access: Access,
  entrance: Entrance,
  record?: AuditRecord,
): Client {
  const { guard, log } = entrance;
  if (record) record.access = access;
  // A link to the board may be opened from a chat.
  if (guard && !isBoardFile(access)) rejectCrossSite(request.headers, guard);
  const caller = entrance.identify(request);
  if (record) record.caller = caller;
  authorize(caller, access, entrance);
  const [path = "/"] = request.url?.split("?", 1) ?? []; // The query may contain a token.
  const { method = "", headers } = request;
  const { role, stacks, previews, domain } = grantOf(caller, entrance);
  const isUpgrade = headers.upgrade !== undefined;
  const refusal = refusalOf(role, { method, path: splitVersion(path).rest, access, isUpgrade });
  if (refusal !== undefined) forbid(`Access denied: ${refusal}`);
  log.debug("admitted a request", { caller: formatCaller(caller), access, method, path });
  const { kind, name } = caller;
  const patterns = previews && { previews, ...(domain !== undefined && { domain }) };
  return { kind, name, role, ...(stacks && { stacks }), ...patterns, ...lockOf(request) };
}

function lockOf({ headers: { [LOCK_KEY]: lock } }: IncomingMessage): Pick<Caller, "lock"> {
  if (lock === undefined) return {};
  if (typeof lock === "string" && /^[!-~]{1,255} [!-~]{1,255}$/.test(lock)) return { lock };
  throw new ApiError(400, "Skein-Lock: give the project's name, a space and the LockID");
}

/** Access is granted unless a rule here refuses it. The API's listeners authenticate their clients. */
function authorize(caller: Caller, access: Access, { name, isReadOnly }: Entrance): void {
  if (name === "metrics" && access !== "read metrics") forbid("This port serves only metrics");
  // Scripts and styles contain no data, so they are public.
  if (name === "board" && caller.kind === "anonymous" && access !== "read asset") {
    throw new ApiError(
      401,
      'The link is missing, expired or revoked: run "skein board --link" on a manager',
    );
  }
  // A link that could create links would never expire.
  if (name === "board" && access === "create link")
    forbid('Links are created only through the API: run "skein board --link"');
  if (isReadOnly === true && access !== "create link" && !access.startsWith("read "))
    forbid("The board is read-only: start skeind with --board-write");
  if (isBoardFile(access) && caller.kind === "local" && caller.name !== SOCKET_CALLER.name) {
    forbid(
      "The board is not served over TCP without TLS: use the Unix socket, ssh:// or --tlsverify",
    );
  }
}

function grantOf({ kind, grant = ok(ADMIN) }: Identity, entrance: Entrance): Grant {
  if (!grant.ok) forbid(`The role of this ${kind} is invalid: ${grant.error}`);
  const common = commonGrant(grant.value, entrance.grant ?? ADMIN);
  if (common.ok) return common.value;
  return forbid(`Access denied: this ${kind} does not fit this listener: ${common.error}`);
}

function isBoardFile(access: Access): boolean {
  return access === "read page" || access === "read asset";
}

function forbid(message: string): never {
  throw new ApiError(403, message);
}

/** Reading a certificate costs more than a typical request. */
const tlsCallerAt = memoize(
  (socket: TLSSocket): Identity => certifiedCaller(socket) ?? anonymousAt(socket),
);

/** Identifies a client of the API by its connection. Without TLS, the API listens only locally. */
export function callerAt(socket: Socket): Identity {
  const { remoteAddress } = socket;
  if (!(socket instanceof TLSSocket))
    return remoteAddress === undefined ? SOCKET_CALLER : { kind: "local", name: remoteAddress };
  return tlsCallerAt(socket);
}

export function anonymousAt({ remoteAddress = "" }: Socket): Caller {
  return { kind: "anonymous", name: remoteAddress };
}

function certifiedCaller(socket: TLSSocket): Identity | undefined {
  if (socket.destroyed || !socket.authorized) return undefined;
  // Node.js may report a resumed TLS 1.3 session as authorized although it has no certificate.
  const { raw, subject }: Partial<PeerCertificate> = socket.getPeerCertificate();
  if (!raw) return undefined;
  const characters = Array.from([subject?.CN ?? []].flat().join());
  const name = characters.slice(0, MAX_NAME_CHARS).join("");
  return { kind: "certificate", name, grant: grantOfUnits([subject?.OU ?? []].flat()) };
}
