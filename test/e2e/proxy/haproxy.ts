import { spawn } from "node:child_process";
import { mkdtemp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { selfSigned } from "../../features/proxy/manager/issuance/openssl.ts";
import { reservePort } from "../../support/addresses.ts";
import { aptGet } from "../rig/apt.ts";
import { run, until } from "../rig/shell.ts";
import { send, type Target } from "./client.ts";
import type { LocalCaddy } from "./local-caddy.ts";

/** The source address of HAProxy's connections. */
export const BALANCER = "127.0.0.2";
const PACKAGES = ["haproxy", "liblua5.3-0", "libopentracing-c-wrapper0", "libopentracing1"];

/** Returns the folder with the program. Installing Debian's package would start a server. */
export async function unpackHaproxy(parent: string): Promise<string> {
  const cwd = await mkdtemp(join(parent, "haproxy-"));
  await aptGet(["download", ...PACKAGES], cwd);
  const script = 'for each in *.deb; do dpkg --extract "$each" .; done; cp -a usr/lib/*/*.so* .';
  await run(["sh", "-ec", script], { cwd });
  return cwd;
}

export interface Haproxy extends Disposable {
  readonly target: Target;
  readonly plainTarget: Target;
}

/** In the modes `http` and `https` it ends TLS, and uses that scheme towards Caddy. */
export async function startHaproxy(
  cwd: string,
  caddy: LocalCaddy,
  mode: "http" | "https" | "tcp",
): Promise<Haproxy> {
  const { chain, key } = await selfSigned(cwd, `DNS:${caddy.target.host}`);
  const plainTarget = { ...caddy.plainTarget, port: await reservePort() };
  const target = {
    ...caddy.target,
    port: await reservePort(),
    ...(mode !== "tcp" && { ca: chain }),
  };
  const at = ({ address, port }: Target): string => `${address}:${port}`;
  const tcp = `listen plain
  bind ${at(plainTarget)}
  server node ${at(caddy.plainTarget)} send-proxy check
listen tls
  bind ${at(target)}
  server node ${at(caddy.target)} send-proxy-v2 check port ${caddy.plainTarget.port}`;
  const http = `listen both
  mode http
  bind ${at(plainTarget)}
  bind ${at(target)} ssl crt site.pem
  option forwardfor
  http-request set-header X-Forwarded-Proto %[ssl_fc,iif(https,http)]
  server node ${mode === "http" ? at(caddy.plainTarget) : `${at(caddy.target)} ssl verify none`} check`;
  const defaults = `defaults
  source ${BALANCER}
  option httpchk GET /up
  option log-health-checks`;
  await writeFile(join(cwd, "site.pem"), chain + key);
  await writeFile(join(cwd, "config"), `${defaults}\n${mode === "tcp" ? tcp : http}\n`);
  const child = spawn("usr/sbin/haproxy", ["-db", "-n", "100", "-f", "config"], {
    cwd,
    env: { LD_LIBRARY_PATH: cwd },
  });
  let log = "";
  child.stderr.on("data", (chunk) => (log += String(chunk)));
  const stop = (): void => void child.kill("SIGKILL");
  const isUp = async (): Promise<boolean> =>
    log.includes("Layer7 check passed") &&
    send(target).then(
      ({ status }) => status !== 503,
      () => false,
    );
  await until("HAProxy's health check passes", isUp).catch((cause: unknown) => {
    stop();
    throw new Error(log, { cause });
  });
  return { target, plainTarget, [Symbol.dispose]: stop };
}
