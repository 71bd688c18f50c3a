import { existsSync } from "node:fs";
import { messageOf } from "../../base/errors.ts";
import type { SiteFollower } from "../../features/proxy/node/waits/follow-sites.ts";
import type { WaitFiles } from "../../features/proxy/node/waits/wait-files.ts";
import { TaskState, type Task } from "../../model/generated/types.ts";
import { isProxy } from "../../model/proxy/proxy-service.ts";
import { CONFIG_FILE } from "../../model/proxy/reload.ts";
import { Condition } from "../../system/async/condition.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Channel } from "../../system/rpc.ts";
import type { Context } from "../../system/context.ts";

const RETRY_MS = 5000;

interface Deps extends Pick<Context, "clock" | "log"> {
  readonly tasks: () => readonly Task[];
}

/** Lets the requests of this node's proxies wait. Its code loads with the first proxy. */
export class ProxyWaits {
  readonly #deps: Deps;
  readonly #wake = new Wake();
  readonly #loaded = new Condition();
  /** By the process ID of the container. */
  readonly #files = new Map<number, WaitFiles>();
  #follower: SiteFollower | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  readonly onTaskChange = ({ serviceAnnotations }: Task): void => {
    if (isProxy(serviceAnnotations)) this.#wake.set();
  };

  /** Runs during one session. */
  readonly follow = async (channel: Channel, signal: AbortSignal): Promise<void> => {
    while (!this.#follower && !signal.aborted) await this.#loaded.wait(signal);
    await this.#follower?.follow(channel, signal);
  };

  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    try {
      let isComplete = true;
      while (!signal.aborted) {
        await this.#wake.wait(signal, isComplete ? undefined : { clock, ms: RETRY_MS });
        if (!signal.aborted) isComplete = await this.#attach();
      }
    } finally {
      this.#follower?.close();
      for (const files of this.#files.values()) files.close();
      this.#files.clear();
    }
  }

  /** Returns false if a proxy has no socket yet. */
  async #attach(): Promise<boolean> {
    const { log, tasks } = this.#deps;
    const pids = tasks()
      .filter(
        ({ serviceAnnotations, status }) =>
          isProxy(serviceAnnotations) && status.state <= TaskState.RUNNING,
      )
      .map(({ status }) => status.container?.pid ?? 0)
      // After a reboot, the journal names other processes.
      .filter((pid) => existsSync(`/proc/${pid}/root/run/secrets/${CONFIG_FILE}`));
    for (const [pid, files] of this.#files)
      if (!pids.includes(pid) && this.#files.delete(pid)) files.close();
    for (const pid of pids.filter((each) => !this.#files.has(each))) {
      const { SiteFollower } = await import("../../features/proxy/node/waits/follow-sites.ts");
      const { WaitFiles, waitPathOf } =
        await import("../../features/proxy/node/waits/wait-files.ts");
      const { room } = (this.#follower ??= new SiteFollower(this.#deps));
      this.#loaded.changed();
      await WaitFiles.open(waitPathOf(pid), room, log).then(
        (files) => this.#files.set(pid, files),
        (error: unknown) =>
          log.warn("the proxy's requests cannot wait", { reason: messageOf(error) }),
      );
    }
    return this.#files.size === pids.length;
  }
}
