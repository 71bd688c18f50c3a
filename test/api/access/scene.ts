import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request, type IncomingMessage } from "node:http";
import { request as httpsRequest, type RequestOptions } from "node:https";
import { text } from "node:stream/consumers";
import type { ExecutionContext } from "ava";
import { mutualTls } from "../../../src/api/http/tls.ts";
import { ApiServer } from "../../../src/api/server.ts";
import { FEATURES, hasFeature } from "../../../src/model/node/features.ts";
import { lazyBoard } from "../../../src/node/board/lazy-board.ts";
import { tokenAccess } from "../../../src/node/config/token-access.ts";
import { x509Certificates } from "../../../src/security/certificates.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { realEntropy } from "../../../src/system/real/entropy.ts";
import { Machine, until } from "../../node/machines.ts";
import { reservePort } from "../../support/addresses.ts";
import { RecordingLog } from "../../support/recording-log.ts";
import { TestCa } from "../support/tls-files.ts";
import { withFeatures } from "../support/with-features.ts";

export interface Answer {
  readonly status: number;
  readonly text: string;
}

/** Sends `line`, such as `GET /services`. */
export type Send = (line: string, body?: unknown) => Promise<Answer>;

export interface RoleScene {
  readonly log: RecordingLog;
  readonly admin: Send;
  readonly viewer: Send;
  readonly deployers: Readonly<Record<"shop" | "shop_x", Send>>;
  readonly machine: Machine;
  readonly viewerSocket: string;
  readonly adminSocket: string;
  readonly tokens: ReturnType<typeof tokenAccess>;
  /** Ports with `auth=token`. */
  readonly tokenPorts: { readonly admin: number; readonly viewer: number };
  /** Returns a client of the first port, or of `port`, that verifies the API's CA. */
  readonly bearer: (token: string, port?: number) => Promise<Send>;
  /** Returns a client with a certificate that has these organizational units. */
  readonly certified: (units: readonly string[], listener?: "viewer") => Promise<Send>;
}

export function sender(
  options: Omit<RequestOptions, "headers"> & { headers?: Record<string, string> },
): Send {
  return async (line, body) => {
    const [method, path] = line.split(" ");
    const headers = { "Content-Type": "application/json", ...options.headers };
    const open = options.protocol === "https:" ? httpsRequest : request;
    const call = open({ agent: false, ...options, method, path, headers });
    const [response] = (await once(call.end(JSON.stringify(body)), "response")) as [
      IncomingMessage,
    ];
    return { status: response.statusCode!, text: await text(response) };
  };
}

async function bootManager(t: ExecutionContext): Promise<Machine> {
  const [machine] = (await Machine.boot(t, 1)) as [Machine];
  await machine.init();
  // Gated features are refused until then.
  await until("the node has announced its features", async () =>
    hasFeature(await machine.node(machine.nodeId), FEATURES.tokens),
  );
  return machine;
}

/** A real manager with an admin's and a viewer's listener, each on a socket and over TLS. */
export async function openRoleScene(t: ExecutionContext): Promise<RoleScene> {
  const machine = await bootManager(t);
  const { daemon, path } = machine;
  const [log, ca] = [new RecordingLog(), await TestCa.create()];
  const tls = await mutualTls(await ca.issue("server"));
  const certificates = x509Certificates(realClock);
  const context = { clock: realClock, entropy: realEntropy, log, certificates };
  const board = await lazyBoard({ ...context, daemon, options: { boardWrite: true }, tls });
  const ports = { admin: await reservePort(), viewer: await reservePort() };
  const tokenPorts = { admin: await reservePort(), viewer: await reservePort() };
  const hosts = [
    `tcp://127.0.0.1:${tokenPorts.admin},auth=token`,
    `tcp://127.0.0.1:${tokenPorts.viewer},auth=token,role=viewer`,
    `unix://${path}/admin.sock`,
    ...["shop", "shop_x"].map(
      (stack) => `unix://${path}/${stack}.sock,role=deployer,stack=${stack}`,
    ),
    `unix://${path}/view.sock,role=viewer`,
    `tcp://127.0.0.1:${ports.admin}`,
    `tcp://127.0.0.1:${ports.viewer},role=viewer`,
  ];
  const tokens = tokenAccess(daemon, realClock, []);
  const api = await ApiServer.open(
    withFeatures({ ...context, node: daemon, tokens, board: board.serve }),
    hosts,
    tls,
  );
  t.teardown(async () => {
    board[Symbol.dispose]();
    ca[Symbol.dispose]();
    await api.close();
  });
  const at = (name: string): Send => sender({ socketPath: `${path}/${name}.sock` });
  const admin = at("admin");
  return {
    log,
    admin,
    adminSocket: `${path}/admin.sock`,
    tokenPorts,
    tokens,
    bearer: async (token, port = tokenPorts.admin) =>
      sender({
        ...(await tokenTarget(admin, port)),
        headers: { Authorization: `Bearer ${token}` },
      }),
    viewer: at("view"),
    deployers: { shop: at("shop"), shop_x: at("shop_x") },
    machine,
    viewerSocket: `${path}/view.sock`,
    certified: async (units, listener) => {
      const files = await ca.issue("anna", units);
      const [root, cert, key] = [files.ca, files.certificate, files.key].map((f) =>
        readFileSync(f),
      );
      const port = ports[listener ?? "admin"];
      return sender({ protocol: "https:", host: "127.0.0.1", port, ca: root, cert, key });
    },
  };
}

export async function tokenTarget(
  admin: Send,
  port: number,
): Promise<Omit<RequestOptions, "headers">> {
  const { text: body } = await admin("POST /skein/tokens/ca");
  const { Certificate: ca } = JSON.parse(body) as { Certificate: string };
  return { protocol: "https:", host: "127.0.0.1", port, ca };
}

export async function createToken(admin: Send, settings: object): Promise<string> {
  const answer = await admin("POST /skein/tokens", { LifetimeSeconds: 3600, ...settings });
  if (answer.status !== 201) throw new Error(answer.text);
  return (JSON.parse(answer.text) as { Token: string }).Token;
}

export function idOf({ text: body }: Answer): string {
  return (JSON.parse(body) as { ID: string }).ID;
}

/** The fields of a service's or the cluster's spec that tests change. */
interface EditedSpec {
  TaskTemplate: { ContainerSpec: { Image: string; Env: string[] } };
  TaskDefaults: object;
}

/** Sends an object's spec back after `change` has edited it. */
export async function edit(
  send: Send,
  path: string,
  change: (spec: EditedSpec) => void,
): Promise<Answer> {
  for (;;) {
    const stored = JSON.parse((await send(`GET ${path}`)).text) as {
      Spec: EditedSpec;
      Version: { Index: number };
    };
    change(stored.Spec);
    const answer = await send(`POST ${path}/update?version=${stored.Version.Index}`, stored.Spec);
    if (!answer.text.includes("out of sequence")) return answer;
  }
}
