import { connect as connectHttp2 } from "node:http2";
import { connect, type Socket } from "node:net";
import type { Task } from "../../../model/generated/types.ts";
import {
  PROBE_AGENT,
  EMPTY_GRPC_MESSAGE,
  GRPC_PROBE_PATH,
  MAX_PAGE_HEADER_BYTES,
} from "../../../model/proxy/probes.ts";
import { ANSWERS, type ProbeRequest, type TaskProbe } from "../../../model/task/readiness.ts";
import { send, transportTo } from "../../../rpc/engine-api/http-client.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import type { Clock } from "../../../system/clock.ts";
import { bareAddress } from "../../overlay/addresses.ts";
import type { ProbeAnswer } from "../engine.ts";
import { readSockets } from "./server-sockets.ts";

/** A dropped packet must not use the time for a slow page. */
const CONNECT_MS = 1500;

/** See `Engine.probe`. */
export async function probeTask(
  clock: Clock,
  task: Task,
  { port, request, limitMs }: TaskProbe & { readonly limitMs: number },
  signal: AbortSignal,
): Promise<ProbeAnswer> {
  if (!request) {
    // MySQL blocks a host after too many connections without a login.
    const { isListening } = await readSockets(task.status.container?.pid ?? 0, [port]);
    return { answer: isListening ? ANSWERS.listens : ANSWERS.none };
  }
  for (const host of taskAddresses(task)) {
    const socket = connect({ host, port }).on("error", () => undefined);
    const within = <T>(
      ms: number,
      work: (done: (value: T) => void) => void,
    ): Promise<T | undefined> =>
      withDeadline(
        clock,
        ms,
        signal,
        (inner) =>
          new Promise<T | undefined>((resolve) => {
            inner.addEventListener("abort", () => resolve(undefined), { once: true });
            socket.once("close", () => resolve(undefined));
            if (inner.aborted) resolve(undefined);
            else work(resolve);
          }),
      ).catch(() => undefined);
    try {
      if (!(await within(CONNECT_MS, (done) => socket.once("connect", () => done(true))))) continue;
      const ask = request.protocol === "grpc" ? sendGrpc : sendHttp;
      const status = await within<number | undefined>(limitMs, (done) =>
        ask(socket, request, done),
      );
      if (status === undefined) return { answer: ANSWERS.listens };
      return { answer: status < 500 ? ANSWERS.works : ANSWERS.responds, status };
    } finally {
      socket.destroy();
    }
  }
  return { answer: ANSWERS.none };
}

/** Returns an address in each network through which the proxy may reach the task. */
export function taskAddresses({ networks }: Task): readonly string[] {
  return networks
    .filter(({ network }) => !network.spec.ingress)
    .flatMap(({ addresses }) => addresses.slice(0, 1).map(bareAddress));
}

type StatusListener = (status: number | undefined) => void;

function sendHttp(
  socket: Socket,
  { host, path, protocol }: ProbeRequest,
  done: StatusListener,
): void {
  const headers = {
    Host: host,
    "User-Agent": PROBE_AGENT,
    Accept: "*/*",
    // Otherwise an application would only redirect to HTTPS.
    "X-Forwarded-Proto": protocol,
    "X-Forwarded-Host": host,
    // A server that trusts its private network must not take this for a local request.
    "X-Forwarded-For": "192.0.2.1",
  };
  const options = { maxHeaderSize: MAX_PAGE_HEADER_BYTES, insecureHTTPParser: true };
  send(transportTo({ ...options, createConnection: () => socket }), { path, headers }).then(
    (response) => done(response.destroy().statusCode),
    () => done(undefined),
  );
}

function sendGrpc(socket: Socket, { host }: ProbeRequest, done: StatusListener): void {
  connectHttp2(`http://${host}`, { createConnection: () => socket })
    .on("error", () => done(undefined))
    .request({
      ":method": "POST",
      ":path": GRPC_PROBE_PATH,
      "content-type": "application/grpc",
      te: "trailers",
      "user-agent": PROBE_AGENT,
    })
    .on("response", (headers) => done(headers[":status"]))
    .on("error", () => done(undefined))
    .end(EMPTY_GRPC_MESSAGE);
}
