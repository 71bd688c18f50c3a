import { messageOf } from "../../base/errors.ts";
import type { TallyFile } from "../../features/proxy/node/tally-file.ts";
import type { SiteTraffic, Task } from "../../model/generated/types.ts";
import { isProxy } from "../../model/proxy/proxy-service.ts";
import type { Context } from "../../system/context.ts";

/** Counts the requests of this node's proxies. There are two during an update. */
export class ProxyTraffic {
  readonly #log: Context["log"];
  readonly #sinceMs: number;
  /** Keyed by task id. */
  readonly #files = new Map<string, TallyFile>();

  constructor({ clock, log }: Pick<Context, "clock" | "log">) {
    this.#log = log;
    this.#sinceMs = clock.wallMs();
  }

  /** Returns the requests since the last call, and closes the files of tasks that are not in `running`. */
  async read(running: readonly Task[]): Promise<readonly SiteTraffic[]> {
    const proxies = running.filter((task) => isProxy(task.serviceAnnotations));
    const parts: (readonly SiteTraffic[])[] = [];
    try {
      for (const [id, file] of this.#files) {
        if (proxies.some((task) => task.id === id)) continue;
        this.#files.delete(id);
        parts.push(await file.close());
      }
      for (const { id, status } of proxies) {
        const tally = await import("../../features/proxy/node/tally-file.ts");
        const file = this.#files.get(id) ?? new tally.TallyFile(this.#sinceMs);
        this.#files.set(id, file);
        parts.push(await file.read(tally.tallyPathOf(status.container?.pid ?? 0)));
      }
    } catch (error) {
      this.#log.debug("cannot count the proxy's requests", { reason: messageOf(error) });
    }
    return parts.flat();
  }
}
