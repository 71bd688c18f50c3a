import { isAnonymousVolume } from "../../../model/task/named-volumes.ts";
import { childController } from "../../../system/async/deadline.ts";
import { Condition } from "../../../system/async/condition.ts";
import type { Clock } from "../../../system/clock.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import type { EngineVolume } from "../engine.ts";
import type { JsonView } from "../json-view.ts";
import type { SharedStats } from "./identity.ts";
import type { PruneGuard } from "./prune-guard.ts";
import { describe, isStaging, nameOf, stagingOf, isPlain, filesOf } from "./volume-fields.ts";
import { measureDisks, type MeasuredDisk } from "../disks/measure.ts";
import { isSqliteFile } from "./omissions.ts";

const EVENT_FILTERS = JSON.stringify({ type: ["volume"], event: ["create", "destroy", "prune"] });
/** No event reports a disk that fills up or is mounted. A node with many volumes polls less often. */
const POLL_MS = 5_000;
const POLL_MS_PER_VOLUME = 200;

interface Deps {
  readonly http: DockerHttp;
  readonly guard: PruneGuard;
  readonly clock: Clock;
  /** This node's ID. */
  readonly owner: string;
}

/** Polls only the files. The engine is asked after a change, because its list calls every volume plugin. */
export class VolumeWatch {
  /** The volumes' file systems at the latest poll. A mount that hangs then blocks no reader. */
  disks: readonly MeasuredDisk[] = [];
  /** The engine's complete volumes, as last listed. */
  latest: readonly JsonView[] = [];
  readonly #deps: Deps;
  readonly #condition = new Condition();
  #version = 0;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  changed(): void {
    this.#version++;
    this.#condition.changed();
  }

  async *lists(signal: AbortSignal): AsyncGenerator<readonly EngineVolume[]> {
    const { controller, release } = childController(signal);
    try {
      // Subscribe first, so that no change is missed after the list.
      const path = pathOf("/events", { filters: EVENT_FILTERS });
      const events = await this.#deps.http.stream({ path }, controller.signal);
      const stop = (): void => controller.abort();
      this.#follow(events).then(stop, stop);
      while (!controller.signal.aborted) yield* this.#untilChanged(controller.signal);
    } finally {
      controller.abort();
      release();
    }
  }

  async *#untilChanged(signal: AbortSignal): AsyncGenerator<readonly EngineVolume[]> {
    const { http, guard, clock } = this.#deps;
    const version = this.#version;
    const volumes = complete((await http.call({ path: "/volumes" }, signal)).at("Volumes").items());
    this.latest = volumes;
    const poll = { clock, ms: Math.max(POLL_MS, volumes.length * POLL_MS_PER_VOLUME) };
    const paths = volumes.filter(isPlain).map(filesOf);
    let mayGuard = volumes.length > 0;
    do {
      const guarded = new Set(mayGuard ? await guard.names(signal) : []);
      mayGuard = guarded.size > 0;
      const described: EngineVolume[] = [];
      const shared: SharedStats = new Map();
      for (const volume of volumes)
        described.push({
          ...(await describe(volume, this.#deps.owner, shared)),
          ...((await isSqliteFile(volume)) && { isSqliteFile: true }),
          isGuarded: guarded.has(nameOf(volume)),
        });
      yield described;
      this.disks = await measureDisks(paths.toSorted().map((path) => ({ use: "data", path })));
      if (version === this.#version)
        await this.#condition.wait(signal, volumes.length > 0 ? poll : undefined);
    } while (version === this.#version && !signal.aborted);
  }

  async #follow(events: AsyncIterable<JsonView>): Promise<void> {
    for await (const event of events)
      if (!isAnonymousVolume(event.at("Actor", "ID").text())) this.changed();
  }
}

function complete(volumes: readonly JsonView[]): readonly JsonView[] {
  const stagings = new Set(volumes.map(nameOf).filter(isStaging));
  return volumes.filter(
    (each) =>
      !isAnonymousVolume(nameOf(each)) &&
      !stagings.has(nameOf(each)) &&
      !stagings.has(stagingOf(each)),
  );
}
