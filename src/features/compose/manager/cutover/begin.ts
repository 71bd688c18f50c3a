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
  type ComposeAdoption,
  type Cutover,
  type ServiceSpec,
  makeCutover,
  makeCutoverStep,
} from "../../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { FEATURES, hasFeature, managersHave } from "../../../../model/node/features.ts";
import { displayName } from "../../../../model/node/node-name.ts";
import { hasCycle, lostLockText } from "../../../../model/projects/releases.ts";
import { hasStop } from "../../../../model/task/stopped.ts";
import { newId } from "../../../../system/entropy.ts";
import { CutoverCodec } from "../../../../wire/generated/codecs.ts";

/** With the specs, a cutover must fit into one log entry. */
const MAX_BYTES = 1024 * 1024;
const CONTAINER_NAME = /^[a-zA-Z0-9][\w.-]{0,199}$/;

export function beginCutover(
  tx: WriteTx,
  { clock, entropy }: Pick<ControlDeps, "clock" | "entropy">,
  request: Cutover,
  caller: Caller,
): void {
  const { name, dependencies, isHeld } = request;
  const adoption = request.adoption && { ...request.adoption, isReturning: false, archives: [] };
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
  const feature = adoption ? FEATURES.adoptions : FEATURES.cutovers;
  if (!managersHave(tx.nodes.all(), feature))
    precondition(`all managers need ${feature.requirement}: run "skein upgrade"`);
  checkCutover(tx, request, caller);
  const steps = request.steps.map(({ release, copy, convert, services }) =>
    makeCutoverStep({ release, copy, convert, services }),
  );
  const services = request.services.map((each) => ({
    ...each,
    wasStopped: hasStop(tx.services.byName(each.name)?.spec),
    isFinished: false,
  }));
  const own = { id: newId(entropy), caller: callerMetadata(caller), phase: "preparing" } as const;
  putCutover(
    tx,
    makeCutover({ name, dependencies, isHeld, adoption, steps, services, ...own }),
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
  // The services of an adoption start as in any deployment.
  const isIdle = isDone || phase === "watching" || phase === "finishing";
  PROJECTS.put(tx, name, { ...project, releases, lock: { ...lock, cutover: isIdle ? "" : phase } });
}

export function withoutSpecs(cutover: Cutover): Cutover {
  const { services, adoption } = cutover;
  const containers = adoption?.containers.map((each) => ({ ...each, details: "" })) ?? [];
  return {
    ...cutover,
    services: services.map((each) => ({ ...each, spec: undefined })),
    adoption: adoption && { ...adoption, containers, networks: [] },
  };
}

function checkCutover(tx: ReadTx, request: Cutover, { stacks }: Caller): void {
  const { name: stack, steps, services } = request;
  if (CutoverCodec.encode(request).length > MAX_BYTES)
    invalid(`Services: at most ${MAX_BYTES} bytes: split the project`);
  if (stacks && request.isHeld) deny("Held", "an adoption needs the role admin");
  if (stacks && request.adoption) deny("Adoption", "an adoption needs the role admin");
  if (request.adoption) checkAdoptionFields(tx, request.adoption);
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

function checkAdoptionFields(tx: ReadTx, { nodeId, containers }: ComposeAdoption): void {
  const node = tx.nodes.get(nodeId) ?? invalid("Adoption.NodeID: give the ID of a node");
  if (!hasFeature(node, FEATURES.adoptions))
    precondition(
      `${displayName(node)} needs ${FEATURES.adoptions.requirement}: run "skein upgrade"`,
    );
  // The node puts IDs and names into the engine's URLs, and into the name of a file.
  if (!containers.every(({ id, name }) => CONTAINER_NAME.test(id) && CONTAINER_NAME.test(name)))
    invalid("Adoption.Containers: give each the ID and the name of a container");
}
