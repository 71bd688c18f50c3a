import { errorCodeOf, ignoreNotFound, messageOf } from "../../../base/errors.ts";
import type { Driver, Task } from "../../../model/generated/types.ts";
import { SerialQueue } from "../../../system/async/serial-queue.ts";
import type { Log } from "../../../system/log.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import { containerSpecOf, isTemporary } from "../engine.ts";
import { JsonView } from "../json-view.ts";
import { unlessAborted } from "../../../system/async/deadline.ts";
import { JSON_FILE, limitedOptions, mayBeUnlimited } from "../../../model/disks/log-limits.ts";

/** Limits the logs that neither the service, the cluster nor the engine limits. */
export class LogLimiter {
  readonly #http: DockerHttp;
  readonly #log: Log;
  readonly #probeName: string;
  readonly #probes = new SerialQueue();
  #defaults: Driver | undefined;

  constructor(http: DockerHttp, log: Log, nodeId: string) {
    this.#http = http;
    this.#log = log;
    this.#probeName = `skein-log-probe-${nodeId}`;
  }

  /** Call it when the connection breaks: the engine may restart with other settings. */
  forgetDefaults(): void {
    this.#defaults = undefined;
  }

  async limit(task: Task, body: object, signal: AbortSignal): Promise<object> {
    const own = task.logDriver ?? task.spec.logDriver;
    if (!mayBeUnlimited(own)) return body;
    const read = async (): Promise<Driver | undefined> =>
      (this.#defaults ??= await this.#probe(containerSpecOf(task).image));
    const defaults = this.#defaults ?? (await unlessAborted(this.#probes.run(read), signal));
    const options = defaults && limitedOptions(own, defaults);
    if (!options) return body;
    const host = new JsonView(body).at("HostConfig").fields();
    return { ...body, HostConfig: { ...host, LogConfig: { Type: JSON_FILE, Config: options } } };
  }

  /** An engine shows its log options only in a container. This one never starts. */
  async #probe(image: string): Promise<Driver | undefined> {
    const [http, name, { signal }] = [this.#http, this.#probeName, new AbortController()];
    const remove = (): Promise<unknown> =>
      http
        .call({ method: "DELETE", path: `/containers/${name}?v=true` }, signal)
        .catch(ignoreNotFound);
    const body = { Image: image, Cmd: ["none"], HostConfig: { NetworkMode: "none" } };
    try {
      await remove(); // A killed daemon may have left it.
      await http.call(
        { method: "POST", path: pathOf("/containers/create", { name }), body },
        signal,
      );
      const probe = await http
        .call({ path: `/containers/${name}/json` }, signal)
        .catch(ignoreNotFound)
        .finally(remove);
      if (!probe) return undefined; // A prune has removed it.
      const config = probe.at("HostConfig", "LogConfig");
      const options = config
        .at("Config")
        .entries()
        .map(([key, value]) => [key, value.text()] as const);
      return { name: config.at("Type").text(), options: Object.fromEntries(options) };
    } catch (error) {
      // The caller pulls a missing image.
      if (isTemporary(error) || errorCodeOf(error) === "notFound") throw error;
      this.#log.warn("cannot read the engine's log options, leaving a log unlimited", {
        reason: messageOf(error),
      });
      return undefined;
    }
  }
}
