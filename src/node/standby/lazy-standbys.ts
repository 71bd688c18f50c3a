import { notLeading, OperationalError } from "../../base/errors.ts";
import type * as Feature from "../../features/standby/manager/commands.ts";
import type { LeaderCheck } from "../../features/standby/manager/held-replies.ts";
import type { LeaseTimer } from "../../features/standby/manager/standby-call.ts";
import type { CommandCall, MoveToStandby } from "../../features/volumes/manager/command-call.ts";
import type { VolumeCommands } from "../../features/volumes/manager/volume-commands.ts";
import { summaryIn } from "../../manager/control-api/volumes.ts";
import type { Change, ReadTx } from "../../manager/store/store.ts";
import { standbyRecordOf } from "../../manager/volumes/core/standby.ts";
import { STANDBYS, VOLUME_INVENTORIES, volumeView } from "../../manager/volumes/volume-records.ts";
import type { Service, Task } from "../../model/generated/types.ts";
import { watchStore } from "../../system/async/watch-store.ts";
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
import { findProxy } from "../../model/proxy/proxy-service.ts";
import { isTerminal } from "../../model/task/task-state.ts";
import { LABELS } from "../../model/labels/table.ts";

export type StandbyFeature = typeof Feature;

interface LeaderDeps extends HomeWatchDeps {
  readonly checkLeader: LeaderCheck;
}

interface Loaded {
  readonly feature: StandbyFeature;
  readonly standbys: Feature.Standbys;
}

/** The leader's entry to src/features/standby, which loads only once a service or volume needs it. */
export class LazyStandbys {
  readonly #open: (() => Promise<StandbyFeature>) | undefined;
  readonly #leaseTimer: LeaseTimer;
  readonly #deps: LeaderDeps;
  #running: Feature.Standbys | undefined;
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
    deps: LeaderDeps,
  ) {
    this.#deps = deps;
    this.#open = open;
    this.#leaseTimer = leaseTimer;
  }

  get heldReplyCount(): number {
    return this.#running?.replies.count ?? 0;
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
      serve(VolumesService.HandOver, (_request, context) =>
        volumes.call(context, async (call) => {
          if (!this.#open) return {};
          const { feature, standbys } = await this.#loaded();
          await feature.handOver(standbys, call, callerIdOf(context));
          return {};
        }),
      ),
      serve(VolumesService.ConfirmWrites, (request, context) =>
        volumes.call(context, async ({ store, signal }) => {
          if (store.view((tx) => mustHold(tx, callerIdOf(context), request.serviceId)))
            await (await this.#loaded()).standbys.replies.hold(request, signal);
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
        standbys: new feature.Standbys(term, this.#leaseTimer, this.#deps.checkLeader),
      })));
    this.#load = load;
    try {
      if (!term.store.view(isInUse)) {
        using needed = watchStore(term.store, (change) => beginsUse(term, change));
        await needed.wait(term.signal);
      }
      if (term.signal.aborted) return;
      const { feature, standbys } = await load();
      const homes = new feature.HomeWatch(term, this.#deps);
      await homes.awaitAfterOutage();
      const watch = supervised(term, "standby", (signal) => homes.run(signal));
      const rewinds = supervised(term, "standby", (signal) =>
        feature.completeRewinds(standbys, { ...term, signal }),
      );
      const replies = (signal: AbortSignal): Promise<void> => standbys.replies.run(signal);
      this.#running = standbys;
      await runConcurrently(term.signal, [watch, rewinds, replies, () => standbys.run()]);
    } finally {
      this.#running = undefined;
      this.#load = undefined;
    }
  }

  #loaded(): Promise<Loaded> {
    return this.#load?.() ?? Promise.reject(notLeading());
  }
}

/** Throws unless the node runs the proxy. That may still ask for a service whose label was just removed. */
function mustHold(tx: ReadTx, nodeId: string, serviceId: string): boolean {
  const proxy = findProxy(tx.services);
  const isOwn = (task: Task): boolean => task.nodeId === nodeId && !isTerminal(task.status.state);
  if (!proxy || !tx.tasks.ofService(proxy.id).some(isOwn))
    throw new OperationalError("permissionDenied", "Only a node that runs the proxy holds replies");
  const service = tx.services.get(serviceId);
  if (!service) throw new OperationalError("aborted", "the service was removed");
  return LABELS.confirm.isSet(service.spec.annotations.labels);
}

function isInUse(tx: ReadTx): boolean {
  return (
    tx.services.all().some(wantsStandby) ||
    STANDBYS.keys(tx).length > 0 ||
    volumeView(tx).homes.all().some(isRewinding) ||
    tx.nodes.all().some(({ id }) => hasPools(tx, id))
  );
}

function beginsUse({ store }: CommandCall, change: Change): boolean {
  if (change.kind === "service") return wantsStandby(change.object);
  const nodeId = VOLUME_INVENTORIES.keyChangedBy(change);
  return nodeId !== undefined && store.view((tx) => hasPools(tx, nodeId));
}

function wantsStandby({ spec }: Service): boolean {
  return wantsPool(spec.annotations.labels) || LABELS.confirm.isSet(spec.annotations.labels);
}

function hasPools(tx: ReadTx, nodeId: string): boolean {
  return Object.keys(VOLUME_INVENTORIES.get(tx, nodeId)?.pools ?? {}).length > 0;
}
