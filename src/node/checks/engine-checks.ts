import { OperationalError } from "../../base/errors.ts";
import { readText, send, transportTo } from "../../rpc/engine-api/http-client.ts";
import type { Context } from "../../system/context.ts";
import {
  readEngineSettings,
  type EngineSettings,
} from "../../worker/engine/create/engine-nameservers.ts";
import { JsonView } from "../../worker/engine/json-view.ts";
import { enableForwarding, isForwarding } from "../../worker/network/kernel/forwarding.ts";
import { Pinger } from "./pinger.ts";

const ENGINE_PING = "HEAD /_ping HTTP/1.1\r\nHost: docker\r\n\r\n";
/** An HTTP/2 server acknowledges each SETTINGS frame, while gRPC limits PING frames. Source: RFC 9113. */
const EMPTY_SETTINGS = "\0\0\0\u0004\0\0\0\0\0";
const HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
const RUNTIME_PING_MS = 2_000;
/** Interval of `/version` if containerd's socket is not visible. */
const VERSION_MS = 20_000;

interface Deps extends Pick<Context, "clock" | "log"> {
  readonly socketPath: string;
  readonly dataRoot: () => string;
}

/** The checks of a Docker Engine. They have a connection of their own, and no timeout. */
export class EngineChecks {
  readonly #deps: Deps;
  readonly #engine: Pinger;
  /** Kept while the engine answers, because the search reads all processes. */
  #settings: { readonly value: EngineSettings | undefined } | undefined;
  #runtime: Pinger | undefined;
  #versionMs = -Infinity;
  /** A socket proxy may deny `/version`, and other engines have no containerd. */
  #hasSeenRuntime = false;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#engine = new Pinger(deps.socketPath, ENGINE_PING);
  }

  async engine(): Promise<void> {
    if (await this.#engine.ping()) return;
    this.#settings = undefined;
    throw new OperationalError("unavailable", "The engine is not running");
  }

  /** `/version` decides, but makes the engine start two programs. An answer from containerd spares it. */
  async runtime(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    if (this.#runtime === undefined) {
      if (clock.monotonicMs() < this.#versionMs + VERSION_MS) return;
    } else if (await this.#answers(this.#runtime)) return;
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
    this.#engine.close();
    this.#runtime?.close();
  }

  async #findRuntime(signal: AbortSignal): Promise<void> {
    // After a restart, the engine has another process ID, which is part of the path.
    if (this.#runtime !== undefined) this.#settings = undefined;
    this.#runtime = undefined;
    for (const path of (await this.#readSettings())?.runtimeSockets ?? []) {
      if (this.#runtime) return;
      const pinger = new Pinger(path, EMPTY_SETTINGS, HTTP2_PREFACE);
      if ((await this.#answers(pinger)) && !signal.aborted) this.#runtime ??= pinger;
      if (this.#runtime !== pinger) pinger.close();
    }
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

  #answers(runtime: Pinger): Promise<boolean> {
    return runtime.ping().finally(this.#deps.clock.after(RUNTIME_PING_MS, () => runtime.close()));
  }

  async #get(path: string, signal: AbortSignal): Promise<string> {
    const transport = transportTo({ socketPath: this.#deps.socketPath, agent: false });
    return readText(await send(transport, { path, signal }));
  }
}
