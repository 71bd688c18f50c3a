import { STATUS_CODES, type ClientRequest, type IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import type { Clock } from "../../system/clock.ts";
import { errorResponseOf } from "../api-error.ts";
import { pathForEngine, unreachable, withoutHopByHop } from "./pass-through.ts";
import { pump } from "./pump.ts";
import type { EngineTransport } from "./engine-transport.ts";
import { readUpgradeBody } from "./upgrade-body.ts";
import { END_FRAME_HEADER } from "../../rpc/engine-api/http-client.ts";

const END_FRAME = Buffer.from([3, 0, 0, 0, 0, 0, 0, 0]);

export interface UpgradeTarget {
  readonly transport: EngineTransport;
  readonly url: string;
}

/**
 * Proxies an upgrade request (attach, exec, build session) and then the raw stream, with
 * half-close. A regular response is forwarded and closes the connection. After a 404, the request
 * is retried on the engine that `fallback` returns.
 */
export async function passUpgrade(
  target: UpgradeTarget,
  incoming: IncomingMessage,
  client: Duplex,
  head: Buffer,
  signal: AbortSignal,
  fallback?: () => Promise<UpgradeTarget | undefined>,
): Promise<void> {
  const abort = (): void => void client.destroy();
  signal.addEventListener("abort", abort, { once: true });
  client.on("error", () => undefined); // Handled by the "close" event that follows.
  try {
    const body = await readUpgradeBody(incoming, client, head);
    const first = await sendUpgrade(target, incoming, client, body);
    if (fallback === undefined || "engine" in first || first.answer.statusCode !== 404) {
      await relay(target.transport, client, first);
      return;
    }
    const other = await fallback();
    if (other !== undefined) first.call.destroy();
    await (other === undefined
      ? relay(target.transport, client, first)
      : relay(other.transport, client, await sendUpgrade(other, incoming, client, body)));
  } catch (error) {
    refuseUpgrade(client, error);
  } finally {
    signal.removeEventListener("abort", abort);
  }
}

/** Sends an error response and closes the connection. */
export function refuseUpgrade(client: Duplex, error: unknown): void {
  if (client.destroyed) return;
  client.resume(); // Unread data would keep the socket open after the client has closed it.
  const { status, message } = errorResponseOf(error);
  const text = `${JSON.stringify({ message })}\n`;
  client.end(
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ""}\r\nContent-Type: application/json\r\n` +
      `Content-Length: ${Buffer.byteLength(text)}\r\nConnection: close\r\n\r\n${text}`,
  );
}

/** Either an upgraded stream or a regular response. */
type UpgradeResult =
  | {
      readonly call: ClientRequest;
      readonly answer: IncomingMessage;
      readonly engine: Duplex;
      readonly early: Buffer;
      readonly trailer: Buffer | undefined;
    }
  | { readonly call: ClientRequest; readonly answer: IncomingMessage };

async function sendUpgrade(
  { transport, url }: UpgradeTarget,
  incoming: IncomingMessage,
  client: Duplex,
  body: Buffer,
): Promise<UpgradeResult> {
  const path = await pathForEngine(transport, url);
  const headers = withoutHopByHop(incoming.rawHeaders, [
    "content-length",
    "transfer-encoding",
    END_FRAME_HEADER,
  ]);
  const trailer = END_FRAME_HEADER in incoming.headers ? END_FRAME : undefined;
  headers.push("Connection", "Upgrade", "Upgrade", incoming.headers.upgrade ?? "tcp");
  headers.push("Content-Length", String(body.length));
  const call = transport.requestAlone({ method: incoming.method, path, headers });
  client.on("close", () => call.destroy());
  return new Promise((resolve, reject) => {
    call.on("error", (error) => reject(unreachable(transport, error)));
    call.on("upgrade", (answer, engine, early) =>
      resolve({ call, answer, engine, early, trailer }),
    );
    call.on("response", (answer) => resolve({ call, answer }));
    call.end(body);
  });
}

async function relay(
  transport: EngineTransport,
  client: Duplex,
  result: UpgradeResult,
): Promise<void> {
  const { call, answer } = result;
  await new Promise<void>((resolve) => {
    if (client.destroyed) {
      if ("engine" in result) result.engine.destroy();
      resolve();
      return;
    }
    if ("engine" in result) {
      const added = result.trailer ? [END_FRAME_HEADER, "true"] : [];
      client.write(headOf(answer, [...answer.rawHeaders, ...added]));
      joinStreams(transport.clock, client, result, resolve);
      return;
    }
    const headers = withoutHopByHop(answer.rawHeaders, ["transfer-encoding"]);
    client.write(headOf(answer, [...headers, "Connection", "close"]));
    answer.on("error", () => client.destroy());
    answer.pipe(client.resume()); // Discards input, as in `refuseUpgrade`.
    client.on("close", resolve);
  }).finally(() => call.socket?.destroy());
}

function headOf(answer: IncomingMessage, headers: readonly string[]): string {
  const lines = [`HTTP/1.1 ${answer.statusCode ?? 101} ${answer.statusMessage ?? ""}`];
  for (let at = 0; at + 1 < headers.length; at += 2)
    lines.push(`${headers[at]}: ${headers[at + 1]}`);
  return `${lines.join("\r\n")}\r\n\r\n`;
}

/** Copies data in both directions. Calls `done` once both sockets are closed. */
export function joinStreams(
  clock: Clock,
  client: Duplex,
  { engine, early, trailer }: { engine: Duplex; early?: Buffer; trailer?: Buffer | undefined },
  done: () => void,
): void {
  let open = 2;
  const closed = (): void => {
    open -= 1;
    if (open === 0) done();
  };
  client.on("close", closed);
  engine.on("close", closed);
  // An error closes both sides; a clean end closes only one direction.
  engine.on("error", () => client.destroy());
  client.on("close", () => engine.destroy());
  engine.on("close", () => {
    if (!client.writableEnded) client.destroy();
  });
  pump(client, engine);
  if (early?.length) engine.unshift(early);
  // Delay the stream: some clients discard data that arrives together with the headers.
  clock.after(1, () => pump(engine, client, trailer));
}
