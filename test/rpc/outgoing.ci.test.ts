import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { connect } from "node:net";
import { pipeline } from "node:stream";
import { text } from "node:stream/consumers";
import test from "ava";
import { requestUrl, type OutgoingRequest } from "../../src/rpc/outgoing/request.ts";
import { selfSigned } from "../features/proxy/manager/issuance/openssl.ts";
import { temporaryFolder } from "../node/state-backup/support.ts";
import { listen } from "../support/http-server.ts";
import { testNeeding } from "../support/requirements.ts";

const HAS_PROXIES = process.allowedNodeEnvironmentFlags.has("--use-env-proxy");

async function get(url: string, request: Partial<OutgoingRequest> = {}): Promise<string> {
  const { signal } = new AbortController();
  return text(await requestUrl(new URL(url), { signal, env: {}, ...request }));
}

test("requestUrl: follows redirects only on request, and without the login", async (t) => {
  const other = await listen(t, ({ headers }, response) =>
    response.end(headers.authorization ?? "none"),
  );
  const host = await listen(t, ({ headers }, response) =>
    response.writeHead(302, { location: `http://${other}` }).end(headers.authorization),
  );

  t.is(await get(`http://me:a%40b%@${host}`), `Basic ${btoa("me:a@b%")}`);
  t.is(await get(`http://me:pass@${host}`, { redirects: 1 }), "none");
});

testNeeding("openssl")("requestUrl: uses the host's authorities and proxy", async (t) => {
  const pem = await selfSigned(temporaryFolder(t), "IP:127.0.0.1,IP:0.0.0.0");
  const host = await listen(
    t,
    createTlsServer({ cert: pem.chain, key: pem.key }, (_, response) => response.end("ok")),
  );
  const port = Number(new URL(`https://${host}`).port);
  const deadline = new AbortController();
  let tunnels = 0;
  const proxy = createServer().on("connect", (_, socket) => {
    t.teardown(() => void socket.destroy());
    if (++tunnels === 1) {
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      pipeline(socket, connect(port, "127.0.0.1"), socket, () => undefined);
    } else if (tunnels === 2) socket.end("HTTP/1.1 407 Refused\r\n\r\n");
    else deadline.abort();
  });
  const env = {
    SSL_CERT_FILE: pem.chainFile,
    HTTPS_PROXY: `http://me:SECRET@${await listen(t, proxy)}`,
  };

  await t.throwsAsync(get(`https://${host}`), { message: /self.signed/ });
  t.is(await get(`https://${host}`, { onlyAuthority: pem.chain }), "ok");
  t.deepEqual([await get(`https://${host}`, { env }), tunnels], ["ok", 0]);
  // The same server, under an address that does not bypass the proxy.
  const url = `https://0.0.0.0:${port}`;
  t.deepEqual([await get(url, { env }), tunnels], ["ok", Number(HAS_PROXIES)]);
  if (!HAS_PROXIES) return;
  await t.throwsAsync(get(url, { env }), { message: /^(?!.*SECRET).*407/ });
  await t.throwsAsync(get(url, { env, signal: deadline.signal }), { message: /does not answer/ });
});
