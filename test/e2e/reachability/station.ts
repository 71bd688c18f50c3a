import type { ChildProcess } from "node:child_process";
import type { networkInterfaces } from "node:os";
import { fileURLToPath } from "node:url";
import type { Host } from "../rig/host.ts";
import type { Family, Protocol } from "./table.ts";

const PROGRAM = fileURLToPath(new URL("station-program.js", import.meta.url));

/** A message to an address, or with port 53 a lookup of a name through the station's own resolver. */
export interface Call {
  readonly id: string;
  readonly protocol: Protocol;
  readonly family: Family;
  readonly to: string;
  readonly port: number;
}

/** `answer` is the name of the station that responded, or the addresses of a name. */
export type Reply = { readonly answer: string } | { readonly error: string };

export interface Requests {
  interfaces(argument: null): Promise<ReturnType<typeof networkInterfaces>>;
  arrivals(argument: null): Promise<readonly string[]>;
  listen(argument: { port: number; udpAddresses: readonly string[] }): Promise<true>;
  call(argument: { calls: readonly Call[]; timeoutMs: number }): Promise<readonly Reply[]>;
}

/** A process that listens and probes in the network namespace of a host or container. It ends with its rig. */
export class Station {
  readonly name: string;
  readonly #child: ChildProcess;

  private constructor(name: string, child: ChildProcess) {
    this.name = name;
    this.#child = child;
  }

  static async start(name: string, host: Host, containerPid?: string): Promise<Station> {
    const [enter, root] =
      containerPid === undefined
        ? [[], ""]
        : [["nsenter", "--target", containerPid, "--net"], `/proc/${containerPid}/root`];
    const command = [...enter, process.execPath, PROGRAM, name, `${root}/etc/resolv.conf`];
    const child = await host.spawn(command, { stdio: ["ignore", "ignore", "inherit", "ipc"] });
    return new Station(name, child);
  }

  /** Only one request may be in progress. */
  request<Method extends keyof Requests>(
    method: Method,
    argument: Parameters<Requests[Method]>[0],
  ): Promise<Awaited<ReturnType<Requests[Method]>>> {
    return new Promise((resolve, reject) => {
      const fail = (): void => reject(new Error(`Station ${this.name} ended during ${method}`));
      this.#child.once("exit", fail).once("message", (result) => {
        this.#child.off("exit", fail);
        resolve(result as Awaited<ReturnType<Requests[Method]>>);
      });
      this.#child.send({ method, argument }, (error) => error && fail());
    });
  }
}
