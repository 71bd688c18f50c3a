import { once } from "node:events";
import { connect as connectHttp2 } from "node:http2";
import { connect, type Socket } from "node:net";
import type { Task } from "../../../model/generated/types.ts";
import { pageOf, pageWorks } from "../../../model/proxy/page.ts";
import { PROBE_AGENT, EMPTY_GRPC_MESSAGE, GRPC_PROBE_PATH } from "../../../model/proxy/probes.ts";
import { ANSWERS, type ProbeRequest, type TaskProbe } from "../../../model/task/readiness.ts";
import { unlessAborted, withDeadline } from "../../../system/async/deadline.ts";
import type { Clock } from "../../../system/clock.ts";
import { bareAddress } from "../../overlay/addresses.ts";
import type { ProbeAnswer } from "../engine.ts";
import { requestPage } from "./request-page.ts";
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
  const within = <T>(
    ms: number,
    work: (inner: AbortSignal) => Promise<T>,
  ): Promise<T | undefined> =>
    withDeadline(clock, ms, signal, (inner) => unlessAborted(work(inner), inner)).catch(
      () => undefined,
    );
  for (const host of taskAddresses(task)) {
    const next = (): Socket => connect({ host, port }).on("error", () => undefined);
    const socket = next();
    try {
      if (!(await within(CONNECT_MS, () => once(socket, "connect")))) continue;
      const headers = forwardedHeaders(request);
      const status = await within(limitMs, (inner) =>
        request.protocol === "grpc"
          ? new Promise<number | undefined>((done) => sendGrpc(socket, request, done))
          : requestPage(request, { first: socket, next }, { headers, signal: inner }),
      );
      if (status === undefined) return { answer: ANSWERS.listens };
      return { answer: pageWorks(pageOf(status)) ? ANSWERS.works : ANSWERS.responds, status };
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

function forwardedHeaders({ host, protocol, stripped }: ProbeRequest): Record<string, string> {
  return {
    // Otherwise an application would only redirect to HTTPS.
    "X-Forwarded-Proto": protocol,
    "X-Forwarded-Host": host,
    // A server that trusts its private network must not take this for a local request.
    "X-Forwarded-For": "192.0.2.1",
    ...(stripped && { "X-Forwarded-Prefix": stripped }),
  };
}

function sendGrpc(socket: Socket, { host }: ProbeRequest, done: (status?: number) => void): void {
  socket.once("close", () => done());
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
