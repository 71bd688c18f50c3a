import { OperationalError, errnoOf } from "../../base/errors.ts";
import { TunnelLoss } from "../../rpc/engine-api/tunnel.ts";

const UNKNOWN_OUTCOME =
  'The change may have been applied. Before you repeat it, check with "ls" or "inspect", as in "skein service ls".';

/** Matches certificate errors and non-TLS servers. Source: Node.js, X.509 error codes. */
export function isTlsError(error: unknown): boolean {
  return /^(ERR_TLS|ERR_SSL|ERR_OSSL|EPROTO|CERT_|UNABLE_TO|SELF_SIGNED|DEPTH_ZERO|INVALID_CA|HOSTNAME_MISMATCH)/.test(
    errnoOf(error),
  );
}

export function isReset(error: unknown): boolean {
  const code = errnoOf(error);
  return code === "ECONNRESET" || code === "EPIPE";
}

/** Extends the error of a write if its connection was lost, rather than never opened. */
export function withUnknownOutcome(error: OperationalError, cause: unknown): OperationalError {
  const isLost = isReset(cause) || cause instanceof TunnelLoss;
  if (!isLost || error.code !== "unavailable") return error;
  const options = { cause: error.cause, reason: "unreachable" } as const;
  return new OperationalError(error.code, `${error.message}\n${UNKNOWN_OUTCOME}`, options);
}
