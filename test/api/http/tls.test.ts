import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import type { Socket } from "node:net";
import { connect, type TLSSocket } from "node:tls";
import { execFile } from "node:child_process";
import test from "ava";
import { ApiServer } from "../../../src/api/server.ts";
import { mutualTls } from "../../../src/api/http/tls.ts";
import { messageOf } from "../../../src/base/errors.ts";
import { Prng } from "../../../src/base/prng.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";
import { SimEntropy } from "../../simulator/entropy.ts";
import { reservePort } from "../../support/addresses.ts";
import { dockerTest } from "../support/docker-cli.ts";
import { SoloNode } from "../support/solo-node.ts";
import { StandInEngine } from "../support/stand-in-engine.ts";
import { TestCa, type TlsIdentity } from "../support/tls-files.ts";
import { withFeatures } from "../support/with-features.ts";

/** Starts the API with TLS on a free port. */
async function serve(
  identity: TlsIdentity,
  engineSocket?: string,
): Promise<{ readonly server: ApiServer; readonly port: number }> {
  const deps = { clock: realClock, entropy: new SimEntropy(new Prng(1)), log: SILENT_LOG };
  const node = new SoloNode(deps);
  node.socket = engineSocket;
  const port = await reservePort();
  const tls = await mutualTls(identity);
  return {
    server: await ApiServer.open(withFeatures({ ...deps, node }), [`tcp://127.0.0.1:${port}`], tls),
    port,
  };
}

/** Returns the response body or the error message. */
async function ping(port: number, ca: string, identity?: TlsIdentity): Promise<string> {
  const call = request({
    host: "127.0.0.1",
    port,
    path: "/_ping",
    ca: readFileSync(ca),
    agent: false,
    ...(identity && { cert: readFileSync(identity.certificate), key: readFileSync(identity.key) }),
  });
  call.end();
  try {
    const [response] = (await once(call, "response")) as [NodeJS.ReadableStream];
    let text = "";
    for await (const part of response) text += String(part);
    return text;
  } catch (error) {
    return messageOf(error);
  }
}

test("tls: accepts only client certificates signed by the CA", async (t) => {
  using ca = await TestCa.create();
  using foreign = await TestCa.create();
  const daemon = await ca.issue("daemon");
  const { server, port } = await serve(daemon);

  t.is(await ping(port, daemon.ca, await ca.issue("client")), "OK");
  t.regex(await ping(port, daemon.ca), /alert|ECONNRESET|socket/);
  t.regex(await ping(port, daemon.ca, await foreign.issue("client")), /alert|ECONNRESET|socket/);
  t.regex(await ping(port, (await foreign.issue("client")).ca), /signature|issuer|certificate/);
  await server.close();
});

test("tls: upgraded streams are bidirectional and support half-close", async (t) => {
  const chunks: string[] = [];
  await using engine = await StandInEngine.open("1.51", (_, socket: Socket) => {
    socket.write("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n");
    socket.on("data", (part: Buffer) => chunks.push(part.toString()));
    // The engine replies only after the client's half-close.
    socket.on("end", () => socket.end(`heard ${chunks.join("")}`));
  });
  using ca = await TestCa.create();
  const identity = await ca.issue("both");
  const { server, port } = await serve(identity, engine.socket);
  const files = { ca: readFileSync(identity.ca), cert: readFileSync(identity.certificate) };
  const options = {
    host: "127.0.0.1",
    port,
    ...files,
    key: readFileSync(identity.key),
    allowHalfOpen: true,
  };
  const client: TLSSocket = connect(options);
  let text = "";
  client.setEncoding("utf8").on("data", (part: string) => (text += part));
  client.write(
    "POST /exec/x/start HTTP/1.1\r\nHost: d\r\nConnection: Upgrade\r\nUpgrade: tcp\r\nContent-Length: 0\r\n\r\n",
  );
  client.end("words");
  await once(client, "end");

  t.regex(text, /^HTTP\/1\.1 101 UPGRADED\r\n/);
  t.true(text.endsWith("heard words"), text);
  await server.close();
});

test("tls: errors for missing, malformed or mismatched files name the flag", async (t) => {
  using ca = await TestCa.create();
  const [one, other] = [await ca.issue("one"), await ca.issue("other")];
  const nothing = `${one.directory}/nothing.pem`;
  const garbage = `${one.directory}/garbage.pem`;
  writeFileSync(garbage, "garbage");
  const refused = (files: Partial<TlsIdentity>): Promise<string> =>
    mutualTls({ ...one, ...files }).then(() => "taken", messageOf);

  t.is(await refused({}), "taken");
  t.regex(await refused({ ca: nothing }), /^--tlscacert .*nothing\.pem: it cannot be read/);
  t.regex(await refused({ ca: garbage }), /^--tlscacert .*: the file contains no PEM certificate/);
  t.regex(
    await refused({ certificate: garbage }),
    /^--tlscert .*: the file contains no PEM certificate/,
  );
  t.regex(await refused({ key: garbage }), /^--tlskey .*: the file contains no PEM private key/);
  t.regex(await refused({ key: other.key }), /^--tlskey .*: it is not the key of the certificate/);
});

test("tls: trusts every certificate in a CA bundle, regardless of line endings", async (t) => {
  using ca = await TestCa.create();
  using other = await TestCa.create("other-ca");
  const [daemon, client] = [await ca.issue("daemon"), await other.issue("client")];
  const [first, second] = [readFileSync(daemon.ca, "utf8"), readFileSync(client.ca, "utf8")];
  const bundle = `${daemon.directory}/bundle.pem`;

  for (const text of [
    first.trim() + second.trim(),
    `${first}\n${second}`.replaceAll("\n", "\r"),
    `${first}\n# other\n  ${second}`,
    `${first}\n${second.replace(/^/gm, "  ")}`,
    Buffer.from(`\uFEFF${first}\n${second}`, "utf16le"),
  ]) {
    writeFileSync(bundle, text);
    const { server, port } = await serve({ ...daemon, ca: bundle });
    t.is(await ping(port, daemon.ca, client), "OK");
    await server.close();
  }
  writeFileSync(bundle, `${first}\n${second.replace("\nM", "\nX")}`);
  await t.throwsAsync(mutualTls({ ...daemon, ca: bundle }), {
    message: /bundle\.pem: certificate 2 of 2 is damaged/,
  });
  writeFileSync(bundle, Buffer.concat([Buffer.from(`${first}\n`), Buffer.from(second, "utf16le")]));
  await t.throwsAsync(mutualTls({ ...daemon, ca: bundle }), { message: /mixes encodings/ });
});

test("tls: plain TCP is allowed only on loopback addresses", async (t) => {
  const deps = { clock: realClock, entropy: new SimEntropy(new Prng(1)), log: SILENT_LOG };
  const open = async (host: string): Promise<string> => {
    try {
      const server = await ApiServer.open(withFeatures({ ...deps, node: new SoloNode(deps) }), [
        host,
      ]);
      await server.close();
      return "listens";
    } catch (error) {
      return messageOf(error);
    }
  };
  const port = await reservePort();

  for (const host of ["0.0.0.0", "", "192.0.2.1", "[::]", "localhost.example.org", "127.0.0.256"]) {
    t.regex(await open(`tcp://${host}:${port}`), /without TLS: .* Use --tlsverify/, host);
  }
  for (const host of ["127.0.0.1", "localhost", "LocalHost"]) {
    t.is(await open(`tcp://${host}:${port}`), "listens", host);
  }
});

dockerTest("docker: --tlsverify works only with certificates from the daemon's CA", async (t) => {
  using ca = await TestCa.create();
  using foreign = await TestCa.create();
  const daemon = await ca.issue("daemon");
  const { server, port } = await serve(daemon);
  const docker = (identity: TlsIdentity, trusted: string): Promise<string> =>
    new Promise((resolve) => {
      const files = [
        "--tlscacert",
        trusted,
        "--tlscert",
        identity.certificate,
        "--tlskey",
        identity.key,
      ];
      const args = ["info", "--format", "{{.Swarm.LocalNodeState}}"];
      execFile(
        "docker",
        ["-H", `tcp://127.0.0.1:${port}`, "--tlsverify", ...files, ...args],
        { timeout: 30_000, env: { PATH: process.env["PATH"], HOME: "/nonexistent" } },
        (_, out, err) => resolve(`${out}${err}`),
      );
    });

  t.regex(await docker(await ca.issue("client"), daemon.ca), /^inactive/);
  t.regex(
    await docker(await foreign.issue("client"), daemon.ca),
    /EOF|tls: |bad certificate|reset/,
  );
  const other = await foreign.issue("client");
  t.regex(await docker(other, other.ca), /certificate signed by unknown authority|x509/);
  await server.close();
});
