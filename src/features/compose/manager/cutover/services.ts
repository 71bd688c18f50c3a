import { errorCodeOf, reasonOf } from "../../../../base/errors.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import { answers } from "../../../../manager/orchestrator/health/outages.ts";
import { isJob } from "../../../../manager/orchestrator/mode.ts";
import { completedOrFailed, stopWaitMs } from "../../../../manager/orchestrator/restart.ts";
import {
  hasSpecVersion,
  isLive,
  isUnassigned,
  isWanted,
  stateOf,
} from "../../../../manager/orchestrator/task-order.ts";
import { hasCanary } from "../../../../manager/orchestrator/update/canary-specs.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import {
  type CutoverService,
  type Service,
  type ServiceSpec,
  type Task,
  TaskState,
  makeRemoveServiceRequest,
  makeUpdateServiceRequest,
  type Node,
} from "../../../../model/generated/types.ts";
import { serviceNameOf } from "../../../../model/labels/stack-labels.ts";
import { isDownOrRemoved } from "../../../../model/node/condition.ts";
import { isEvacuated } from "../../../../model/node/findings.ts";
import { isJobSpec, isScheduledJob } from "../../../../model/task/service-mode.ts";
import { hasStop, withStop, withoutStop } from "../../../../model/task/stopped.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import { retry } from "../../../../system/async/retry.ts";
import { ChangesService, ControlService } from "../../../../wire/generated/services.ts";
import { untilStored } from "../../../volumes/manager/command-call.ts";
import {
  HEALTH_GRACE_MS,
  MAX_FAILURES,
  awaitedBy,
  outcomeFor,
} from "../../core/up/cutover-rules.ts";
import type { CutoverCall } from "./cutover-call.ts";
import { rewoundHomes } from "./steps.ts";

/** After this time, dependents start in any case, and a rollback counts as failed. */
const HEALTHY_MS = 300_000;

export async function stopCutoverServices(call: CutoverCall): Promise<void> {
  const ranked = call.cutover.services.toSorted((left, right) => left.stopRank - right.stopRank);
  for (const group of Map.groupBy(ranked, ({ stopRank }) => stopRank).values()) {
    const isOver = (tx: ReadTx, { name }: CutoverService): boolean =>
      tasksOf(tx, name).every((task) =>
        isUnassigned(task)
          ? !isWanted(task)
          : !isLive(task) || isFailing(tx.nodes.get(task.nodeId)),
      );
    const stop = (each: CutoverService): Promise<void> =>
      change(call, each.name, ({ spec }) => {
        // Any update would run a finished job again.
        const isFinished = isOneTimeJob(spec) && call.store.view((tx) => isOver(tx, each));
        return isFinished || deepEqual(withStop(spec), spec) ? undefined : withStop(spec);
      });
    await Promise.all(group.map(stop));
    const limitMs = call.store.view((tx) =>
      group
        .flatMap(({ name }) => tasksOf(tx, name))
        .reduce((ms, task) => Math.max(ms, stopWaitMs(task)), 0),
    );
    // A broken host may never report a stop. Each step checks that its own data is unused.
    await withDeadline(call.clock, limitMs, call.signal, (signal) =>
      untilStored(call.store, (tx) => group.every((each) => isOver(tx, each)), signal),
    ).catch((error: unknown) => call.failureOf(error));
  }
}

function isFailing(node: Node | undefined): boolean {
  return isDownOrRemoved(node) || isEvacuated(node);
}

/** Gives each service the spec that matches its data, after those that it depends on. Returns true if all run. */
export async function startCutoverServices(call: CutoverCall): Promise<boolean> {
  const { name: stack, services, dependencies } = call.cutover;
  const isTorn = rewoundHomes(call).some(({ rewind }) => rewind?.keptAs);
  const outcomeOf = ({ name }: CutoverService): string => outcomeFor(call.cutover, name, isTorn);
  // They may have a port or a route of the others.
  for (const each of services.filter(({ isRemoved }) => isRemoved))
    if (outcomeOf(each) === "new")
      await attempt(call, each, { isRemoved: false }, () => remove(call, each));
  const start = async (each: CutoverService): Promise<void> => {
    const key = dependencies.find(
      ({ service }) => serviceNameOf(stack, service) === each.name,
    )?.service;
    for (const [on, isHealthy] of awaitedBy(dependencies, key ?? ""))
      await untilSettled(call, serviceNameOf(stack, on), isHealthy ? HEALTHY_MS : HEALTH_GRACE_MS);
    await attempt(call, each, { isFinished: true }, async () => {
      if (outcomeOf(each) === "new") await deploy(call, each);
      else if (outcomeOf(each) === "before" && !each.wasStopped)
        await change(call, each.name, restarted);
    });
  };
  await Promise.all(services.filter(({ isFinished }) => !isFinished).map(start));
  if (call.cutover.error !== "" || !call.cutover.steps.some(({ release }) => release > 0))
    return false;
  const deployed = services.filter(({ spec }) => spec);
  await Promise.all(deployed.map(({ name }) => untilSettled(call, name, HEALTHY_MS)));
  return call.store.view((tx) => deployed.every(({ name }) => stateIn(tx, name) === "running"));
}

/** One refused service must not leave the others stopped. */
async function attempt(
  call: CutoverCall,
  { name }: CutoverService,
  done: Partial<CutoverService>,
  work: () => Promise<void>,
): Promise<void> {
  const failure = await work().then(
    () => "",
    (cause: unknown) => {
      if (errorCodeOf(cause) === "unavailable") throw cause;
      return `service ${name}: ${call.failureOf(cause)}`;
    },
  );
  const services = call.cutover.services.map((each) =>
    each.name === name ? { ...each, ...done } : each,
  );
  await call.save({ services, error: call.cutover.error || failure });
}

async function remove(call: CutoverCall, { name }: CutoverService): Promise<void> {
  const serviceId = call.store.view((tx) => tx.services.byName(name))?.id;
  if (serviceId)
    await call.unary(ControlService.RemoveService, makeRemoveServiceRequest({ serviceId }));
}

async function deploy(call: CutoverCall, { name, spec }: CutoverService): Promise<void> {
  const read = (): Service | undefined => call.store.view((tx) => tx.services.byName(name));
  if (!spec) return;
  if (read()) await change(call, name, () => spec);
  else await call.unary(ControlService.CreateService, { spec });
  // Beside a canary, the other replicas would get the spec that no longer matches the data.
  const service = read();
  if (service && hasCanary(service))
    await call.unary(ChangesService.Promote, { serviceId: service.id });
}

/** A global service needs new tasks: those that the stop has ended still count on their nodes. */
function restarted({ spec }: Service): ServiceSpec | undefined {
  if (!hasStop(spec) || isOneTimeJob(spec)) return undefined;
  const { task, ...started } = withoutStop(spec);
  return {
    ...started,
    task: spec.global ? { ...task, forceUpdate: Number(task.forceUpdate) + 1 } : task,
  };
}

async function change(
  call: CutoverCall,
  name: string,
  next: (service: Service) => ServiceSpec | undefined,
): Promise<void> {
  const { clock, signal } = call;
  const backoff = (error: unknown): number | undefined =>
    reasonOf(error) === "outdated" ? 20 : undefined;
  await retry({ clock, signal, backoff }, async () => {
    const service = call.store.view((tx) => tx.services.byName(name));
    const spec = service && next(service);
    if (!spec) return;
    const request = { serviceId: service.id, serviceVersion: service.meta.version, spec };
    await call.unary(ControlService.UpdateService, makeUpdateServiceRequest(request));
  });
}

async function untilSettled(call: CutoverCall, name: string, limitMs: number): Promise<void> {
  const { store, clock, signal } = call;
  const entry = (): CutoverService | undefined =>
    call.cutover.services.find((each) => each.name === name);
  if (!entry()) return;
  await untilStored(store, () => entry()?.isFinished === true, signal);
  await withDeadline(clock, limitMs, signal, (inner) =>
    untilStored(store, (tx) => stateIn(tx, name) !== "starting", inner),
  ).catch((error: unknown) => call.failureOf(error));
}

function stateIn(tx: ReadTx, name: string): "starting" | "running" | "failed" {
  const service = tx.services.byName(name);
  if (!service || isJob(service) || hasStop(service.spec)) return "running";
  const tasks = tasksOf(tx, name).filter((task) => hasSpecVersion(task, service.specVersion));
  const started = tasks.filter((task) => answers(tx, task) || stateOf(task) === TaskState.COMPLETE);
  const replicas = Number(service.spec.replicated?.replicas ?? 1);
  if (started.length >= replicas) return "running";
  return tasks.filter(completedOrFailed).length >= MAX_FAILURES * replicas ? "failed" : "starting";
}

function tasksOf(tx: ReadTx, name: string): readonly Task[] {
  return tx.tasks.ofService(tx.services.byName(name)?.id ?? name);
}

function isOneTimeJob(spec: ServiceSpec): boolean {
  return isJobSpec(spec) && !isScheduledJob(spec);
}
