import type { ControlDeps } from "../../../../manager/control-api/control-deps.ts";
import {
  CUTOVERS,
  PROJECTS,
} from "../../../../manager/replicated-store/records/project-records.ts";
import type { ReadTx, WriteTx } from "../../../../manager/store/store.ts";
import { invalid, precondition } from "../../../../manager/validation/refuse.ts";
import { type Caller, LOCK_KEY, callerMetadata } from "../../../../model/access/caller.ts";
import { deny } from "../../../../model/access/rules/scope.ts";
import {
  type Cutover,
  type ServiceSpec,
  makeCutover,
  makeCutoverStep,
} from "../../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { FEATURES, managersHave } from "../../../../model/node/features.ts";
import { hasCycle, lostLockText } from "../../../../model/projects/releases.ts";
import { hasStop } from "../../../../model/task/stopped.ts";
import { newId } from "../../../../system/entropy.ts";
import { CutoverCodec } from "../../../../wire/generated/codecs.ts";

/** With the specs, a cutover must fit into one log entry. */
const MAX_BYTES = 1024 * 1024;

export function beginCutover(
  tx: WriteTx,
  { clock, entropy }: Pick<ControlDeps, "clock" | "entropy">,
  request: Cutover,
  caller: Caller,
): void {
  const { name, dependencies, isHeld } = request;
  const project = PROJECTS.get(tx, name);
  if (!project?.lock || caller.lock !== `${name} ${project.lock.id}`)
    precondition(lostLockText(name));
  const begun = CUTOVERS.get(tx, name);
  if (begun?.caller[LOCK_KEY] === caller.lock) {
    if (begun.isHeld && begun.phase === "stopping" && !isHeld)
      putCutover(tx, { ...begun, isHeld }, clock.wallMs());
    return;
  }
  // An older leader would leave the services stopped.
  if (!managersHave(tx.nodes.all(), FEATURES.cutovers))
    precondition(`all managers need ${FEATURES.cutovers.requirement}: run "skein upgrade"`);
  checkCutover(tx, request, caller);
  const steps = request.steps.map(({ release, copy, convert, services }) =>
    makeCutoverStep({ release, copy, convert, services }),
  );
  const services = request.services.map((each) => ({
    ...each,
    wasStopped: hasStop(tx.services.byName(each.name)?.spec),
    isFinished: false,
  }));
  const own = { id: newId(entropy), caller: callerMetadata(caller) };
  putCutover(
    tx,
    makeCutover({ name, dependencies, isHeld, steps, services, ...own, phase: "preparing" }),
    clock.wallMs(),
  );
}

/** Also keeps the project's lock and release in step. */
export function putCutover(tx: WriteTx, cutover: Cutover, nowMs: number): void {
  const { name, phase, steps } = cutover;
  const project = PROJECTS.get(tx, name);
  const lock = project?.lock;
  if (!lock || cutover.caller[LOCK_KEY] !== `${name} ${lock.id}`) precondition(lostLockText(name));
  const isDone = phase === "done";
  CUTOVERS.put(tx, name, {
    ...(isDone ? withoutSpecs(cutover) : cutover),
    updatedMs: Math.floor(nowMs),
  });
  const isRewound = steps.some((each) => each.release > 0 && each.isDone);
  const releases = project.releases.map((each) =>
    isRewound && each.number === lock.release ? { ...each, isRewound } : each,
  );
  PROJECTS.put(tx, name, { ...project, releases, lock: { ...lock, cutover: isDone ? "" : phase } });
}

export function withoutSpecs(cutover: Cutover): Cutover {
  return { ...cutover, services: cutover.services.map((each) => ({ ...each, spec: undefined })) };
}

function checkCutover(tx: ReadTx, request: Cutover, { stacks }: Caller): void {
  const { name: stack, steps, services } = request;
  if (CutoverCodec.encode(request).length > MAX_BYTES)
    invalid(`Services: at most ${MAX_BYTES} bytes: split the project`);
  if (stacks && request.isHeld) deny("Held", "an adoption needs the role admin");
  if (hasCycle(request.dependencies)) invalid("Dependencies: they form a cycle: remove one");
  for (const { release, copy, convert } of steps) {
    if ([release, copy, convert].filter(Boolean).length !== 1)
      invalid("Steps: give each exactly one of Release, Copy and Convert");
    if (release > 0 && steps.length > 1) invalid("Steps: a rewind must be the only one");
    if (stacks && release === 0) deny("Steps", "a copy needs the role admin");
  }
  for (const { name, spec } of services) {
    const isOwn = (each: ServiceSpec | undefined): boolean =>
      !each || (each.annotations.name === name && each.annotations.labels[STACK_LABEL] === stack);
    if (![spec, tx.services.byName(name)?.spec].every(isOwn))
      invalid(`Services: name only services of project ${stack}`);
  }
}
