import { notLeading } from "../../base/errors.ts";
import type * as Feature from "../../features/standby/manager/commands.ts";
import type { LeaseTimer } from "../../features/standby/manager/standby-call.ts";
import type { CommandCall, MoveToStandby } from "../../features/volumes/manager/command-call.ts";
import type { VolumeCommands } from "../../features/volumes/manager/volume-commands.ts";
import { summaryIn } from "../../manager/control-api/volumes.ts";
import type { Change, ReadTx } from "../../manager/store/store.ts";
import { standbyRecordOf } from "../../manager/volumes/core/standby.ts";
import { STANDBYS, VOLUME_INVENTORIES, volumeView } from "../../manager/volumes/volume-records.ts";
import type { Service } from "../../model/generated/types.ts";
import { Wake } from "../../system/async/wake.ts";
import { callerIdOf, serve, type Route } from "../../system/rpc.ts";
import { ProjectsService, VolumesService } from "../../wire/generated/services.ts";
import type { HomeWatchDeps } from "../../features/standby/manager/home-watch.ts";
import { supervised } from "../../manager/leader/supervise.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import { invalid } from "../../manager/validation/refuse.ts";
import { MAX_INVENTORY_NAMES } from "../../model/task/named-volumes.ts";
import type { OpenHistory } from "../../features/volumes/manager/volume-history.ts";
import { onBehalfOf } from "../../manager/control-api/control-deps.ts";
import { isRewinding } from "../../manager/volumes/core/rewinding.ts";
import { wantsPool } from "../../model/task/history.ts";

export type StandbyFeature = typeof Feature;

interface Loaded {
  readonly feature: StandbyFeature;
  readonly standbys: Feature.Standbys;
}

/** The leader's entry to src/features/standby, which loads only once a service or volume needs it. */
export class LazyStandbys {
  readonly #open: (() => Promise<StandbyFeature>) | undefined;
  readonly #leaseTimer: LeaseTimer;
  readonly #watchDeps: HomeWatchDeps;
  /** Loads the feature for the present term. */
  #load: (() => Promise<Loaded>) | undefined;

  readonly move: MoveToStandby = async (call, request, onProgress) => {
    if (!request.join && !call.store.view((tx) => standbyRecordOf(volumeView(tx), request.name)))
      return false;
    const { feature, standbys } = await this.#loaded();
    if (request.join) return feature.joinPool(standbys, call, request, onProgress).then(() => true);
    return feature.moveToStandby(standbys, call, request, onProgress);
  };

  readonly openHistory: OpenHistory = async () => {
    const { feature, standbys } = await this.#loaded();
    return feature.volumeHistoryOf(standbys);
  };

  constructor(
    open: (() => Promise<StandbyFeature>) | undefined,
    leaseTimer: LeaseTimer,
    watchDeps: HomeWatchDeps,
  ) {
    this.#watchDeps = watchDeps;
    this.#open = open;
    this.#leaseTimer = leaseTimer;
  }

  routes(volumes: VolumeCommands): readonly Route[] {
    return [
      serve(VolumesService.FailOver, ({ name }, context) =>
        volumes.call(context, async (call) => {
          const { feature, standbys } = await this.#loaded();
          await feature.failOverVolume(standbys, call, name);
          return call.store.view((tx) => summaryIn(tx, name));
        }),
      ),
      serve(ProjectsService.TakePoint, (request, context) =>
        volumes.call(context, async (call) => {
          const { feature, standbys } = await this.#loaded();
          return feature.takeProjectPoint(standbys, call, request, onBehalfOf(context).caller);
        }),
      ),
      serve(ProjectsService.AwaitStandbys, ({ name }, context) =>
        volumes.call(context, async (call) => {
          const { feature, standbys } = await this.#loaded();
          return feature.awaitStandbys(standbys, call, name, onBehalfOf(context).caller);
        }),
      ),
      serve(ProjectsService.Rewind, (request, context) =>
        volumes.call(context, async (call) => {
          const { feature, standbys } = await this.#loaded();
          return feature.rewindProject(standbys, call, request, onBehalfOf(context).caller);
        }),
      ),
      serve(VolumesService.ListPoints, ({ name }, context) =>
        volumes.call(context, async (call) => ({
          points: await (await this.#loaded()).feature.listPoints(call, name),
        })),
      ),
      serve(VolumesService.UseCopy, (request, context) =>
        volumes.call(context, async (call) => {
          const { feature, standbys } = await this.#loaded();
          await feature.useSurvivor(standbys, call, request);
          return call.store.view((tx) => summaryIn(tx, request.name));
        }),
      ),
    ];
  }

  agentRoutes(volumes: VolumeCommands): readonly Route[] {
    return [
      serve(VolumesService.ConfirmHome, (request, context) =>
        volumes.call(context, async ({ signal }) => {
          if (request.names.length > MAX_INVENTORY_NAMES)
            invalid(`names: at most ${MAX_INVENTORY_NAMES}`);
          if (!this.#open) return {};
          await (await this.#loaded()).standbys.confirmHome(callerIdOf(context), request, signal);
          return {};
        }),
      ),
    ];
  }

  /** Runs until the term's signal aborts. */
  async run(term: CommandCall): Promise<void> {
    const open = this.#open;
    if (!open) return;
    let loaded: Promise<Loaded> | undefined;
    const load = (): Promise<Loaded> =>
      (loaded ??= open().then((feature) => ({
        feature,
        standbys: new feature.Standbys(term, this.#leaseTimer),
      })));
    const needed = new Wake();
    const unsubscribe = term.store.onCommit(({ changes }) => {
      if (term.store.view((tx) => changes.some((change) => beginsUse(tx, change)))) needed.set();
    });
    this.#load = load;
    try {
      if (!term.store.view(isInUse)) await needed.wait(term.signal);
      unsubscribe();
      if (term.signal.aborted) return;
      const { feature, standbys } = await load();
      const homes = new feature.HomeWatch(term, this.#watchDeps);
      await homes.awaitAfterOutage();
      const watch = supervised(term, "standby", (signal) => homes.run(signal));
      const rewinds = supervised(term, "standby", (signal) =>
        feature.completeRewinds(standbys, { ...term, signal }),
      );
      await runConcurrently(term.signal, [watch, rewinds, () => standbys.run()]);
    } finally {
      this.#load = undefined;
    }
  }

  #loaded(): Promise<Loaded> {
    return this.#load?.() ?? Promise.reject(notLeading());
  }
}

function isInUse(tx: ReadTx): boolean {
  return (
    tx.services.all().some(wantsStandby) ||
    STANDBYS.keys(tx).length > 0 ||
    volumeView(tx).homes.all().some(isRewinding) ||
    tx.nodes.all().some(({ id }) => hasPools(tx, id))
  );
}

function beginsUse(tx: ReadTx, change: Change): boolean {
  if (change.kind === "service") return wantsStandby(change.object);
  const nodeId = VOLUME_INVENTORIES.keyChangedBy(change);
  return nodeId !== undefined && hasPools(tx, nodeId);
}

function wantsStandby({ spec }: Service): boolean {
  return wantsPool(spec.annotations.labels);
}

function hasPools(tx: ReadTx, nodeId: string): boolean {
  return Object.keys(VOLUME_INVENTORIES.get(tx, nodeId)?.pools ?? {}).length > 0;
}
