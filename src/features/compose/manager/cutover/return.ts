// The leader takes an adoption back with a lock and a cutover of its own. That removes the services
// and returns the data. Only then does the node start the containers of Docker Compose.

import { must } from "../../../../base/assert.ts";
import { usesOf } from "../../../../manager/control-api/volumes.ts";
import { isLive } from "../../../../manager/orchestrator/task-order.ts";
import { PROJECTS } from "../../../../manager/replicated-store/records/project-records.ts";
import type { ReadTx, WriteTx } from "../../../../manager/store/store.ts";
import { precondition } from "../../../../manager/validation/refuse.ts";
import { poolOn } from "../../../../manager/volumes/core/standby.ts";
import { currentHome } from "../../../../manager/volumes/core/volume-view.ts";
import { volumeView } from "../../../../manager/volumes/volume-records.ts";
import { LOCK_KEY } from "../../../../model/access/caller.ts";
import {
  type Annotations,
  type ComposeAdoption,
  type Cutover,
  type Service,
  makeConvertRequest,
  makeCutover,
  makeCutoverService,
  makeCutoverStep,
  makeProjectLock,
  makeUpdateClusterRequest,
} from "../../../../model/generated/types.ts";
import { STACK_LABEL, serviceKeyOf } from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { endedTrial } from "../../../../model/projects/trials.ts";
import { findProxy, isProxy } from "../../../../model/proxy/proxy-service.ts";
import { hasStop } from "../../../../model/task/stopped.ts";
import { newId } from "../../../../system/entropy.ts";
import { ControlService } from "../../../../wire/generated/services.ts";
import { awaitedBy } from "../../core/up/cutover-rules.ts";
import { putCutover } from "./begin.ts";
import type { CutoverCall } from "./cutover-call.ts";

const POLL_MS = 200;
/** Tasks, ports and overlays take a moment to go. A longer wait is an obstacle. */
const QUIET_MS = 10_000;
const RETRY_MS = 5_000;

/** Replaces the call's cutover and lock, so that the command can no longer write. */
export function beginReturn(tx: WriteTx, { cutover, entropy, clock }: CutoverCall): true {
  const { name, dependencies, caller, obstacle } = cutover;
  const adoption = { ...must(cutover.adoption, "only an adoption returns"), isReturning: true };
  const project = must(PROJECTS.get(tx, name), "a cutover keeps its project's record");
  const former = must(project.lock, "it has been locked");
  const { author, caller: by, at, release } = former;
  if (caller[LOCK_KEY] !== `${name} ${former.id}`) precondition("another command has the lock");
  const id = newId(entropy);
  const lock = makeProjectLock({ id, command: "down", author, caller: by, at, isReleased: true });
  // Nothing of the release remains.
  const releases = project.releases.filter(({ number }) => number !== release);
  PROJECTS.put(tx, name, { ...project, lock, releases, trial: endedTrial(project) });
  const services = servicesIn(tx, name).map(({ spec }) => {
    const { name: service, labels } = spec.annotations;
    const stopRank =
      dependencies.length - awaitedBy(dependencies, serviceKeyOf(name, service, labels)).size;
    // Stopped services would draw their volumes into a pool again.
    return makeCutoverService({
      name: service,
      stopRank,
      isRemoved: true,
      wasStopped: hasStop(spec),
    });
  });
  const names = services.map((each) => each.name);
  const steps = dataOf(tx, name, adoption).map(([volume, path], index, all) =>
    makeCutoverStep({
      convert: makeConvertRequest({ form: "plain", name: volume, nodeId: adoption.nodeId, path }),
      // Once a step that names the services is done, a failure no longer restarts them.
      // They could still run on a volume that has only left its pool.
      services: path !== "" || index === all.length - 1 ? names : [],
    }),
  );
  const own = {
    id,
    caller: { ...caller, [LOCK_KEY]: `${name} ${id}` },
    phase: "preparing",
  } as const;
  putCutover(
    tx,
    makeCutover({ name, dependencies, adoption, steps, services, obstacle, ...own }),
    clock.wallMs(),
  );
  return true;
}

/** Never gives up, because nothing else would start the project. An admin can take the lock. */
export async function completeReturn(call: CutoverCall): Promise<void> {
  const { store, clock, signal } = call;
  const adoption = must(call.cutover.adoption, "only an adoption returns");
  const quietUntilMs = clock.monotonicMs() + QUIET_MS;
  while (store.view((tx) => tx.nodes.get(adoption.nodeId))) {
    if (!store.view((tx) => isBack(tx, call.cutover, adoption))) {
      await call.save({ obstacle: call.cutover.error });
      await clock.sleep(RETRY_MS, signal);
      signal.throwIfAborted();
      await store.update((tx) => beginReturn(tx, call));
      return;
    }
    try {
      await vacate(call, adoption);
      await call.orderCompose("start-compose");
      await call.save({ phase: "done", obstacle: "", error: "" });
      return;
    } catch (error) {
      const obstacle = call.failureOf(error);
      const isQuiet = clock.monotonicMs() < quietUntilMs;
      if (!isQuiet && obstacle !== call.cutover.obstacle) await call.save({ obstacle });
      await clock.sleep(isQuiet ? POLL_MS : RETRY_MS, signal);
    }
  }
  await call.save({ phase: "done", obstacle: "", error: "its node has left the cluster" });
}

/** Returns the names and origins of the data that the cluster manages for this project alone. */
function dataOf(
  tx: ReadTx,
  project: string,
  { data, nodeId }: ComposeAdoption,
): readonly (readonly [string, string])[] {
  const view = volumeView(tx);
  return Object.entries(data).filter(
    ([name, origin]) =>
      // A volume that was converted from a path, its origin, has the data only if it has a home.
      // Any other has the origin "", and may have entered its pool without a home.
      (currentHome(view, name) !== undefined ||
        (origin === "" && poolOn(view, nodeId, name) !== "")) &&
      usesOf(tx, name).every(({ service }) => isOf(project, service.spec.annotations)),
  );
}

/** True if the services are removed, and the data is on the node in the form that Compose has used. */
function isBack(tx: ReadTx, { name: project }: Cutover, adoption: ComposeAdoption): boolean {
  const view = volumeView(tx);
  const isPlain = ([name, origin]: readonly [string, string]): boolean => {
    const home = currentHome(view, name);
    return (
      origin === "" &&
      poolOn(view, adoption.nodeId, name) === "" &&
      home?.nodeId === adoption.nodeId &&
      !home.hold
    );
  };
  return servicesIn(tx, project).length === 0 && dataOf(tx, project, adoption).every(isPlain);
}

/** Frees the ports and the networks' names. Throws while a task still has them. */
async function vacate(call: CutoverCall, { nodeId, enablesProxy }: ComposeAdoption): Promise<void> {
  const { store, cutover } = call;
  if (enablesProxy) await disableProxy(call);
  const isOwn = ({ spec }: { readonly spec: { readonly annotations: Annotations } }): boolean =>
    isOf(cutover.name, spec.annotations);
  const { networks, secrets, configs } = store.view((tx) => {
    const task = tx.tasks
      .onNode(nodeId)
      .filter(isLive)
      .find(
        ({ serviceAnnotations: each }) =>
          isOf(cutover.name, each) || (enablesProxy && isProxy(each)),
      );
    if (task) precondition(`a task of ${task.serviceAnnotations.name} has not ended`);
    if (enablesProxy && findProxy(tx.services)) precondition("the proxy has not ended");
    return {
      networks: tx.networks.all().filter(isOwn),
      secrets: tx.secrets.all().filter(isOwn),
      configs: tx.configs.all().filter(isOwn),
    };
  });
  for (const { id } of networks)
    await call.unary(ControlService.RemoveNetwork, { networkId: id, name: "" });
  // Another project may use one. It does not keep Compose from starting.
  const keep = (error: unknown): string => call.failureOf(error);
  for (const { id } of secrets)
    await call.unary(ControlService.RemoveSecret, { secretId: id }).catch(keep);
  for (const { id } of configs)
    await call.unary(ControlService.RemoveConfig, { configId: id }).catch(keep);
}

async function disableProxy(call: CutoverCall): Promise<void> {
  const { id, meta, spec } = must(
    call.store.view((tx) => tx.clusters.all()[0]),
    "a leader has a cluster",
  );
  const { [LABELS.proxy.key]: setting, ...labels } = spec.annotations.labels;
  if (setting === undefined) return;
  const next = { ...spec, annotations: { ...spec.annotations, labels } };
  await call.unary(
    ControlService.UpdateCluster,
    makeUpdateClusterRequest({ clusterId: id, clusterVersion: meta.version, spec: next }),
  );
}

function servicesIn(tx: ReadTx, project: string): readonly Service[] {
  return tx.services.all().filter(({ spec }) => isOf(project, spec.annotations));
}

function isOf(project: string, { labels }: Annotations): boolean {
  return labels[STACK_LABEL] === project;
}
