import {
  PROJECTS,
  CUTOVERS,
} from "../../../../manager/replicated-store/records/project-records.ts";
import { precondition } from "../../../../manager/validation/refuse.ts";
import {
  type Release,
  makeTakeProjectPointRequest,
  makeUpdateProjectRequest,
} from "../../../../model/generated/types.ts";
import { RESULTS } from "../../../../model/projects/releases.ts";
import { ProjectsService } from "../../../../wire/generated/services.ts";
import { isChangingData } from "../../../../model/projects/cutovers.ts";
import { checkAdoption, finishAdoption, stopCompose, watchAdoption } from "./adoption.ts";
import { completeReturn } from "./return.ts";
import type { CutoverCall } from "./cutover-call.ts";
import { startCutoverServices, stopCutoverServices } from "./services.ts";
import { prepareStep, rewoundHomes, runCutoverStep } from "./steps.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import { untilStored } from "../../../volumes/manager/command-call.ts";

/** An older rewind no longer begins: its record may come from a backup of the cluster's state. */
const EXPIRY_MS = 900_000;

/** Continues a cutover from its stored phase. Each phase can be repeated. */
export async function carryOutCutover(call: CutoverCall): Promise<void> {
  if (isChangingData(call.cutover)) {
    const error = await changeData(call).then(
      () => "",
      (cause: unknown) => call.failureOf(cause),
    );
    const { phase, adoption } = call.cutover;
    const isUntouched = phase === "preparing" && !adoption?.isReturning;
    await call.save({
      phase: "starting",
      obstacle: "",
      error,
      adoption: isUntouched ? undefined : adoption,
    });
  }
  if (call.cutover.phase === "starting") await startServices(call);
  if (call.cutover.phase === "watching") await watchAdoption(call);
  if (call.cutover.phase === "finishing") await finishAdoption(call);
  if (call.cutover.phase === "returning") await completeReturn(call);
}

async function startServices(call: CutoverCall): Promise<void> {
  const isRunning = await startCutoverServices(call);
  if (isRollback(call)) {
    const result = isRunning && call.cutover.error === "" ? RESULTS.succeeded : RESULTS.failed;
    await reportRollback(call, { result, isUnreported: true }).catch((cause: unknown) =>
      call.failureOf(cause),
    );
  }
  const { adoption } = call.cutover;
  await call.save({ phase: !adoption ? "done" : adoption.isReturning ? "returning" : "watching" });
}

async function changeData(call: CutoverCall): Promise<void> {
  const isOld = call.clock.wallMs() - call.cutover.updatedMs > EXPIRY_MS;
  const hasBegun = rewoundHomes(call).length > 0 || call.cutover.steps.some(({ isDone }) => isDone);
  if (isOld && isRollback(call) && !hasBegun)
    precondition("the cluster could not begin it within 15 minutes");
  const isAdopting = call.cutover.adoption?.isReturning === false;
  if (call.cutover.phase === "preparing") {
    for (const step of call.cutover.steps) await prepareStep(call, step);
    if (isAdopting) checkAdoption(call);
    await call.save({ phase: "stopping", obstacle: "" });
  }
  if (call.cutover.phase === "stopping") {
    if (call.cutover.isHeld) await untilReleased(call);
    if (isAdopting) await stopCompose(call);
    await stopCutoverServices(call);
    if (isRollback(call))
      await keepPresentData(call).catch((cause: unknown) => call.failureOf(cause));
    await call.save({ phase: "moving" });
  }
  for (const [index, step] of call.cutover.steps.entries()) {
    if (step.isDone) continue;
    const done = { ...step, ...(await runCutoverStep(call, step)), isDone: true };
    await call.save({ steps: call.cutover.steps.with(index, done), obstacle: "" });
  }
}

/** Throws if the command ends first. No data has changed then. */
async function untilReleased(call: CutoverCall): Promise<void> {
  const { store, clock, signal, cutover } = call;
  const isReleased = (tx: ReadTx): boolean => {
    if (CUTOVERS.get(tx, cutover.name)?.isHeld !== true) return true;
    if (PROJECTS.get(tx, cutover.name)?.lock?.isReleased === false) return false;
    return precondition("the command ended before it had stopped docker compose");
  };
  await withDeadline(clock, EXPIRY_MS, signal, (inner) => untilStored(store, isReleased, inner));
  await call.save({ isHeld: false });
}

function isRollback({ cutover }: CutoverCall): boolean {
  return cutover.steps.some(({ release }) => release > 0);
}

/** Lets a later rollback undo this one. For a target further back, one more point could displace that release's. */
async function keepPresentData(call: CutoverCall): Promise<void> {
  const { name, steps } = call.cutover;
  const releases = call.store.view((tx) => PROJECTS.get(tx, name))?.releases ?? [];
  if (releases.at(-3)?.number !== steps[0]?.release) return;
  await call.unary(
    ProjectsService.TakePoint,
    makeTakeProjectPointRequest({ name, isRollback: true }),
  );
  await reportRollback(call, {});
}

async function reportRollback(call: CutoverCall, change: Partial<Release>): Promise<void> {
  const { name, dependencies } = call.cutover;
  const { lock, releases = [] } = call.store.view((tx) => PROJECTS.get(tx, name)) ?? {};
  const own = releases.find(({ number }) => number === lock?.release);
  if (!lock || !own) return;
  const request = { name, lockId: lock.id, unlock: lock.isReleased, dependencies };
  await call.unary(
    ProjectsService.Update,
    makeUpdateProjectRequest({ ...request, release: { ...own, ...change } }),
  );
}
