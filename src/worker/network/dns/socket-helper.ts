import type { ChildProcess } from "node:child_process";
import type { Socket as UdpSocket } from "node:dgram";
import { readlink } from "node:fs/promises";
import type { Socket } from "node:net";
import { OperationalError } from "../../../base/errors.ts";
import { isRecord } from "../../../base/object/is-record.ts";
import { startProgram } from "../../engine/start-program.ts";
import { nsenterPrefix } from "../kernel/namespaces.ts";
import { PATH } from "../kernel/programs.ts";

/** Replies to each request with a socket or an error, and exits when the daemon disconnects. */
const SCRIPT = `
process.on("disconnect", () => process.exit());
process.on("message", ({ id, udp, tcp }) => {
  const socket = udp ? require("node:dgram").createSocket(udp).bind(0) : require("node:net").connect(tcp);
  const close = () => (udp ? socket.close() : socket.destroy());
  const fail = ({ message }) => process.send({ id, error: message }, close);
  socket.on("error", fail).on("timeout", () => fail(new Error("The connection timed out")));
  socket.once(udp ? "listening" : "connect", () => {
    if (tcp) socket.setTimeout(0).pause();
    process.send({ id }, socket, udp ? close : undefined);
  });
});
process.send({ id: 0 });`;

/** The id of the message that reports the helper's start. */
const READY = 0;

interface Reply {
  readonly id: number;
  readonly error?: string;
}

/**
 * A child process in a container's network namespace that opens sockets and passes them to the daemon.
 * Node.js cannot enter a namespace itself, but a socket stays in the one where it was created.
 */
export class SocketHelper {
  readonly #child: ChildProcess;
  readonly #pending = new Map<number, (result: unknown) => void>();
  #lastId = READY;

  private constructor(child: ChildProcess) {
    this.#child = child;
    child.on("message", ({ id, error }: Reply, socket) => {
      this.#pending.get(id)?.(error === undefined ? socket : unavailable(error));
      this.#pending.delete(id);
    });
    child.once("close", () => {
      for (const settle of this.#pending.values()) settle(unavailable("the helper has exited"));
      this.#pending.clear();
    });
  }

  /** `signal` kills the helper. */
  static async start(pid: number, signal: AbortSignal): Promise<SocketHelper> {
    const [program = "", ...args] = await nsenterPrefix({ pid });
    // This path also works after an upgrade has replaced the program.
    const node = `/proc/${await readlink("/proc/self")}/exe`;
    const child = await startProgram(program, [...args, node, "-e", SCRIPT], {
      env: { PATH },
      cwd: "/",
      stdio: ["ignore", "ignore", "ignore", "ipc"],
      signal,
      killSignal: "SIGKILL",
    });
    const helper = new SocketHelper(child);
    await helper.#reply(READY);
    return helper;
  }

  /** Returns a socket that is bound to a random port. */
  async openUdp(type: "udp4" | "udp6"): Promise<UdpSocket> {
    const socket = (await this.#request({ udp: type })) as UdpSocket;
    if (type === "udp6") repairConnect(socket);
    return socket;
  }

  async connectTcp(host: string, port: number, timeout: number): Promise<Socket> {
    return (await this.#request({ tcp: { host, port, timeout } })) as Socket;
  }

  get isRunning(): boolean {
    return this.#child.connected;
  }

  #request(request: object): Promise<unknown> {
    if (!this.isRunning) return Promise.reject(unavailable("the helper has exited"));
    const id = ++this.#lastId;
    this.#child.send({ id, ...request });
    return this.#reply(id);
  }

  #reply(id: number): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#pending.set(id, (result) => {
        // The kernel drops a passed socket if the daemon has no free file descriptor.
        if (result === undefined && id !== READY) reject(unavailable("no socket was received"));
        else if (result instanceof Error) reject(result);
        else resolve(result);
      });
    });
  }
}

/** Node.js leaves a received IPv6 socket with the IPv4 variant of `connect`, which fails with EINVAL. */
function repairConnect(socket: UdpSocket): void {
  for (const key of Object.getOwnPropertySymbols(socket)) {
    const state: unknown = Reflect.get(socket, key);
    const handle = isRecord(state) ? state["handle"] : undefined;
    if (isRecord(handle) && "connect6" in handle)
      Reflect.set(handle, "connect", handle["connect6"]);
  }
}

function unavailable(reason: string): OperationalError {
  return new OperationalError("unavailable", `Cannot open a socket in the container: ${reason}`);
}
