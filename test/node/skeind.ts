import { spawn, type ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { ExecutionContext } from "ava";
import { reserveHosts } from "../support/addresses.ts";
import { MEMORY_ROOT, isRoot } from "../support/platform.ts";

export const address = (await reserveHosts([99], 4377))(99);

/** A daemon running as a child process. */
export interface Skeind {
  readonly process: ChildProcess;
  readonly socket: string;
  readonly exitCode: Promise<number | null>;
  stderr: string;
}

/** Starts a daemon on the state directory `state`, after running `shellPrefix` in its shell. */
export function start(
  t: ExecutionContext,
  state: string,
  shellPrefix = "",
  flags: readonly string[] = ["--log-level", "debug"],
  daemon = resolve("build/bin/skeind.js"),
): Skeind {
  const sockets = mkdtempSync(join(tmpdir(), "skein-socket-"));
  const socket = join(sockets, "api.sock");
  // The default directory would stay, and exists only on Linux.
  const memory = join(MEMORY_ROOT, `skein-test-${address}`);
  const child = spawn(
    "sh",
    [
      "-c",
      `${shellPrefix}exec "$@"`,
      "sh",
      ...[process.execPath, daemon, "--state-dir", state, "--host", `unix://${socket}`],
      ...[
        "--engine",
        "process",
        "--hostname",
        "small",
        ...(isRoot ? [] : ["--memory-dir", memory]),
        ...flags,
      ],
    ],
    { stdio: ["ignore", "ignore", "pipe"] },
  );
  const exitCode = new Promise<number | null>((done) => child.once("close", (code) => done(code)));
  const skeind: Skeind = { process: child, socket, exitCode, stderr: "" };
  child.stderr.on("data", (text: Buffer) => (skeind.stderr += text.toString()));
  t.teardown(() => {
    child.kill("SIGKILL");
    for (const path of [sockets, memory]) rmSync(path, { recursive: true, force: true });
  });
  return skeind;
}

export interface ApiResponse {
  readonly status: number;
  readonly body: unknown;
}

/** Sends an API request. Returns undefined if the connection fails. */
export function call(
  { socket }: Skeind,
  method: string,
  path: string,
  body?: object,
  extraHeaders: Readonly<Record<string, string>> = {},
): Promise<ApiResponse | undefined> {
  return new Promise((done) => {
    const headers = { "content-type": "application/json", ...extraHeaders };
    const clientRequest = request({ socketPath: socket, method, path, headers }, (response) => {
      let text = "";
      response.on("data", (part: Buffer) => (text += part.toString()));
      response.on("error", () => done(undefined));
      response.on("end", () => {
        const status = response.statusCode ?? 0;
        const isJson = response.headers["content-type"]?.includes("json") === true;
        done({ status, body: isJson && text !== "" ? JSON.parse(text) : text });
      });
    });
    clientRequest.on("error", () => done(undefined));
    clientRequest.end(body && JSON.stringify(body));
  });
}

export async function untilResponse(
  skeind: Skeind,
  path: string,
  predicate: (answer: ApiResponse) => boolean,
): Promise<ApiResponse> {
  for (const deadline = Date.now() + 40_000; Date.now() < deadline;) {
    const answer = await call(skeind, "GET", path);
    if (answer && predicate(answer)) return answer;
    if (skeind.process.exitCode !== null) break;
    await new Promise((wait) => setTimeout(wait, 50));
  }
  throw new Error(`skeind does not answer ${path}:\n${skeind.stderr}`);
}

export async function init(skeind: Skeind): Promise<void> {
  await untilResponse(skeind, "/_ping", ({ status }) => status === 200);
  const response = await call(skeind, "POST", "/swarm/init", {
    ListenAddr: address,
    AdvertiseAddr: address,
  });
  if (response?.status !== 200) throw new Error(`init: ${JSON.stringify(response)}`);
}

/** Polls the Swarm section of `/info` until it matches `predicate`. */
export async function untilSwarm(
  skeind: Skeind,
  predicate: (swarm: Swarm) => boolean,
): Promise<Swarm> {
  const swarmOf = ({ body }: ApiResponse): Swarm => (body as { readonly Swarm: Swarm }).Swarm;
  return swarmOf(
    await untilResponse(
      skeind,
      "/info",
      (answer) => answer.status === 200 && predicate(swarmOf(answer)),
    ),
  );
}

export interface Swarm {
  readonly LocalNodeState: string;
  readonly NodeID: string;
  readonly Error: string;
}
