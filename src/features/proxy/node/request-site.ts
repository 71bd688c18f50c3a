import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { type TLSSocket, checkServerIdentity, connect as connectTls } from "node:tls";
import { EMPTY_GRPC_MESSAGE } from "../../../model/proxy/probes.ts";
import { requestPage } from "../../../worker/engine/health/request-page.ts";
import type { SiteRequest, SiteResponse } from "../manager/checks/probe-site.ts";

const GRPC_REQUEST = {
  method: "POST",
  headers: { "content-type": "application/grpc", te: "trailers" },
  bytes: EMPTY_GRPC_MESSAGE,
};

/** Reads only the status. The certificate's issuer may be private, and is not verified. */
export async function requestSite(
  site: SiteRequest,
  nowMs: number,
  signal: AbortSignal,
): Promise<SiteResponse> {
  const open = (): Socket => connect(site.port, site.address).on("error", () => undefined);
  const withTls = (socket: Socket): TLSSocket =>
    connectTls({ socket, servername: site.host, rejectUnauthorized: false }).on(
      "error",
      () => undefined,
    );
  let socket = open();
  let isReached = false;
  try {
    await once(socket, "connect", { signal });
    isReached = true;
    if (site.isTls) {
      const secure = withTls(socket);
      socket = secure;
      await once(secure, "secureConnect", { signal });
      const certificate = secure.getPeerCertificate();
      if (Date.parse(certificate.valid_to) < nowMs) return "expired";
      if (checkServerIdentity(site.host, certificate)) return "misnamed";
    }
    const sockets = { first: socket, next: () => (site.isTls ? withTls(open()) : open()) };
    const options = { headers: {}, ...(site.isGrpc && GRPC_REQUEST), signal };
    return await requestPage(site, sockets, options).catch(() => "silent" as const);
  } catch {
    // The proxy rejects the handshake while it has no certificate, which its status reports.
    return isReached && signal.aborted ? "silent" : "unreached";
  } finally {
    socket.destroy();
  }
}
