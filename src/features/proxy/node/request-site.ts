import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { checkServerIdentity, connect as connectTls } from "node:tls";
import {
  PROBE_AGENT,
  EMPTY_GRPC_MESSAGE,
  MAX_PAGE_HEADER_BYTES,
} from "../../../model/proxy/probes.ts";
import { send, transportTo } from "../../../rpc/engine-api/http-client.ts";
import type { SiteRequest, SiteResponse } from "../manager/checks/probe-site.ts";

/** Reads only the status, and follows no redirect. The certificate's issuer may be private, and is not verified. */
export async function requestSite(
  site: SiteRequest,
  nowMs: number,
  signal: AbortSignal,
): Promise<SiteResponse> {
  let socket = connect(site.port, site.address).on("error", () => undefined);
  let isReached = false;
  try {
    await once(socket, "connect", { signal });
    isReached = true;
    if (site.isTls) {
      const secure = connectTls({ socket, servername: site.host, rejectUnauthorized: false });
      socket = secure.on("error", () => undefined);
      await once(secure, "secureConnect", { signal });
      const certificate = secure.getPeerCertificate();
      if (Date.parse(certificate.valid_to) < nowMs) return "expired";
      if (checkServerIdentity(site.host, certificate)) return "misnamed";
    }
    return await readStatus(socket, site, signal).catch(() => "silent" as const);
  } catch {
    // The proxy rejects the handshake while it has no certificate, which its status reports.
    return isReached && signal.aborted ? "silent" : "unreached";
  } finally {
    socket.destroy();
  }
}

async function readStatus(
  socket: Socket,
  { host, path, isGrpc }: SiteRequest,
  signal: AbortSignal,
): Promise<number> {
  const headers = {
    host,
    accept: "*/*",
    "user-agent": PROBE_AGENT,
    ...(isGrpc && { "content-type": "application/grpc", te: "trailers" }),
  };
  const method = isGrpc ? "POST" : "GET";
  const transport = transportTo({
    createConnection: () => socket,
    maxHeaderSize: MAX_PAGE_HEADER_BYTES,
  });
  const bytes = isGrpc ? EMPTY_GRPC_MESSAGE : undefined;
  const response = await send(transport, { method, path, headers, signal, bytes });
  response.destroy();
  return response.statusCode ?? 0;
}
