import { once } from "node:events";
import { Agent } from "node:http";
import { connect } from "node:net";
import { OperationalError } from "../../base/errors.ts";
import { readText, send, transportTo } from "../../rpc/engine-api/http-client.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";
import {
  readEngineSettings,
  type EngineSettings,
} from "../../worker/engine/create/engine-nameservers.ts";
import { JsonView } from "../../worker/engine/json-view.ts";
import { enableForwarding, isForwarding } from "../../worker/network/kernel/forwarding.ts";

const GREETING_MS = 2_000;
/** Interval of `/version` if containerd's socket is not visible. */
const VERSION_MS = 20_000;

interface Deps extends Pick<Context, "clock" | "log"> {
  readonly socketPath: string;
  readonly dataRoot: () => string;
}

/** The checks of a Docker Engine. They have a connection of their own, and no timeout. */
export class EngineChecks {
  readonly #deps: Deps;
  readonly #agent = new Agent({ keepAlive: true });
  /** Kept while the engine answers, because the search reads all processes. */
  #settings: { readonly value: EngineSettings | undefined } | undefined;
  #runtimeSocket: string | undefined;
  #versionMs = -Infinity;
  /** A socket proxy may deny `/version`, and other engines have no containerd. */
  #hasSeenRuntime = false;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  async engine(signal: AbortSignal): Promise<void> {
    await this.#get("/_ping", signal).catch((error: unknown) => {
      this.#settings = undefined;
      throw error;
    });
  }

  /** `/version` decides, but makes the engine start two programs. A greeting from containerd spares it. */
  async runtime(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    if (this.#runtimeSocket === undefined) {
      if (clock.monotonicMs() < this.#versionMs + VERSION_MS) return;
    } else if (await this.#greets(this.#runtimeSocket, signal)) return;
    const components = JsonView.parse(await this.#get("/version", signal))
      .at("Components")
      .items();
    const hasRuntime = components.some((each) => each.at("Name").text() === "containerd");
    if (this.#hasSeenRuntime && !hasRuntime)
      throw new OperationalError("unavailable", "The engine cannot reach containerd");
    this.#hasSeenRuntime = hasRuntime;
    this.#versionMs = clock.monotonicMs();
    // The search needs libuv's threads, and a wait for them is not containerd's fault.
    void this.#findRuntime(signal);
  }

  /** Call it only while the engine runs: one that starts with forwarding off also closes the FORWARD chain. */
  async forwards(): Promise<boolean> {
    if (isForwarding()) return true;
    if (this.#settings?.value?.enablesForwarding !== false) this.#settings = undefined;
    if ((await this.#readSettings())?.enablesForwarding !== true || !enableForwarding())
      return false;
    this.#deps.log.warn("repaired IP forwarding, which another program had turned off", {
      hint: "remove net.ipv4.ip_forward=0 from /etc/sysctl.conf and /etc/sysctl.d",
    });
    return true;
  }

  close(): void {
    this.#agent.destroy();
  }

  async #findRuntime(signal: AbortSignal): Promise<void> {
    // After a restart, the engine has another process ID, which is part of the path.
    if (this.#runtimeSocket !== undefined) this.#settings = undefined;
    this.#runtimeSocket = undefined;
    for (const path of (await this.#readSettings())?.runtimeSockets ?? [])
      if (this.#runtimeSocket === undefined && (await this.#greets(path, signal)))
        this.#runtimeSocket = path;
  }

  async #readSettings(): Promise<EngineSettings | undefined> {
    try {
      this.#settings ??= {
        value: await readEngineSettings(() => Promise.resolve(this.#deps.dataRoot())),
      };
      return this.#settings.value;
    } catch {
      return undefined; // Out of descriptors.
    }
  }

  /** A gRPC server sends its HTTP/2 settings as soon as it has accepted a connection. */
  #greets(path: string, parent: AbortSignal): Promise<boolean> {
    const socket = connect(path).on("error", () => undefined);
    return withDeadline(this.#deps.clock, GREETING_MS, parent, (signal) =>
      once(socket, "data", { signal }),
    )
      .then(
        () => true,
        () => false,
      )
      .finally(() => socket.destroy());
  }

  async #get(path: string, signal: AbortSignal): Promise<string> {
    const transport = transportTo({ socketPath: this.#deps.socketPath, agent: this.#agent });
    return readText(await send(transport, { path, signal }));
  }
}
