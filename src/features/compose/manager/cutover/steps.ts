import { errorCodeOf } from "../../../../base/errors.ts";
import { PROJECTS } from "../../../../manager/replicated-store/records/project-records.ts";
import { unreachableProblem } from "../../../../manager/volumes/core/problems.ts";
import { isRewinding } from "../../../../manager/volumes/core/rewinding.ts";
import { currentHome } from "../../../../manager/volumes/core/volume-view.ts";
import { volumeView } from "../../../../manager/volumes/volume-records.ts";
import {
  type ConvertRequest,
  type CopyVolumeRequest,
  type CutoverStep,
  type VolumeHome,
  makeCutoverStep,
  makeRewindProjectRequest,
} from "../../../../model/generated/types.ts";
import { convertedNames, directoryNameOf } from "../../../../model/task/origins.ts";
import { ProjectsService, VolumesService } from "../../../../wire/generated/services.ts";
import type { CutoverCall } from "./cutover-call.ts";

const RETRY_MS = 1000;
/** Outlasts a failover, and the nodes' return to a new leader. */
const OUTAGE_MS = 90_000;
/** No failover helps a copy, and its services can run on the original. */
const COPY_OUTAGE_MS = 15_000;
/** Half of the orders that a node can have at once. */
const MAX_OPEN_CONVERSIONS = 16;
const PASSING_CODES = ["unavailable", "aborted", "deadlineExceeded", "cancelled"];

/** Does all that is possible while the services run. */
export function prepareStep(call: CutoverCall, step: CutoverStep): Promise<void> {
  const { name } = call.cutover;
  const { release, convert } = step;
  return retried(call, step, async () => {
    if (convert) await prepareConversion(call, convert);
    if (release > 0)
      await call.unary(
        ProjectsService.Rewind,
        makeRewindProjectRequest({ name, release, dryRun: true, prepare: true }),
      );
  });
}

/** Returns the step's results. An earlier leader may have done a part of it, or all. */
export function runCutoverStep(
  call: CutoverCall,
  step: CutoverStep,
): Promise<Partial<CutoverStep>> {
  const { name } = call.cutover;
  const { release, copy, convert } = step;
  return retried(call, step, async () => {
    if (copy) return copyOnce(call, copy);
    if (convert) return convertOnce(call, convert);
    const { kept } = await call.unary(
      ProjectsService.Rewind,
      makeRewindProjectRequest({ name, release }),
    );
    return { kept };
  });
}

async function copyOnce(call: CutoverCall, copy: CopyVolumeRequest): Promise<Partial<CutoverStep>> {
  try {
    return { fingerprint: (await call.follow(VolumesService.Copy, copy)).fingerprint };
  } catch (error) {
    if (errorCodeOf(error) !== "failedPrecondition") throw error;
    const found = await call.follow(VolumesService.Copy, { ...copy, check: true, compare: true });
    if (found.step !== "copied") throw error;
    return {};
  }
}

/** Returns after the first pass. The call stays open, and continues when the stored cutover reaches its step. */
async function prepareConversion(call: CutoverCall, convert: ConvertRequest): Promise<void> {
  const isBack = directoryNameOf(convert.name) !== undefined;
  // The open call locks the directory, which a copy may have to read or fill first.
  const hasCopies = call.cutover.steps.some(({ copy }) => copy);
  // A change of form can keep two orders open on one node.
  if (convert.form !== "" && call.conversions.size >= MAX_OPEN_CONVERSIONS / 2) return;
  if (
    convert.form === "" &&
    (isBack || hasCopies || call.conversions.size >= MAX_OPEN_CONVERSIONS)
  ) {
    await call.follow(VolumesService.Convert, { ...convert, check: true });
    return;
  }
  await new Promise((resolve, reject) => {
    const result = call.follow(VolumesService.Convert, convert, ({ step }) => {
      if (step !== "prepared") return;
      call.conversions.set(convert.name, result);
      resolve(undefined);
    });
    result.then(resolve, reject);
  });
}

async function convertOnce(
  call: CutoverCall,
  convert: ConvertRequest,
): Promise<Partial<CutoverStep>> {
  const begun = call.conversions.get(convert.name);
  call.conversions.delete(convert.name);
  if (!begun && isConverted(call, convert)) return {};
  const { keptAs, hasDiverged } = await (begun ?? call.follow(VolumesService.Convert, convert));
  return { keptAs, hasDiverged };
}

/** Of a directory and its volume, the one with a home has the data. */
function isConverted({ store }: CutoverCall, { name }: ConvertRequest): boolean {
  const directory = directoryNameOf(name);
  const targets = directory === undefined ? convertedNames(name) : [directory];
  return store.view((tx) => targets.some((each) => currentHome(volumeView(tx), each)));
}

/** Returns the volumes whose rewind this cutover has stored. */
export function rewoundHomes({ store, cutover }: CutoverCall): readonly VolumeHome[] {
  return store
    .view((tx) => volumeView(tx).homes.all())
    .filter(({ rewind }) => rewind?.id === cutover.id);
}

/** Repeats `work` during an outage. `ownStep` is undefined for an order to an adoption's node. */
export async function retried<T>(
  call: CutoverCall,
  ownStep: CutoverStep | undefined,
  work: () => Promise<T>,
): Promise<T> {
  const { clock, signal } = call;
  const step = ownStep ?? makeCutoverStep();
  let endMs: number | undefined;
  for (;;) {
    try {
      return await work();
    } catch (error) {
      const obstacle = call.failureOf(error);
      const isAway = isNodeAway(call, step);
      if (isAway || PASSING_CODES.includes(errorCodeOf(error)))
        endMs ??= clock.monotonicMs() + (step.copy ? COPY_OUTAGE_MS : OUTAGE_MS);
      // Until such a step has ended, it is unknown which spec matches the data.
      const isOpen =
        step.convert?.form === ""
          ? call.cutover.phase === "moving" && (isAway || isConverted(call, step.convert))
          : rewoundHomes(call).some(isRewinding);
      if (!isOpen && clock.monotonicMs() > (endMs ?? -Infinity)) throw error;
      if (obstacle !== call.cutover.obstacle) await call.save({ obstacle });
      await clock.sleep(RETRY_MS, signal);
      signal.throwIfAborted();
    }
  }
}

function isNodeAway(
  { store, cutover }: CutoverCall,
  { release, copy, convert }: CutoverStep,
): boolean {
  return store.view((tx) => {
    const view = volumeView(tx);
    const point = PROJECTS.get(tx, cutover.name)?.releases.find(
      ({ number }) => number === release,
    )?.point;
    const homeIds = (copy ? [copy.name] : (point?.names ?? [])).map(
      (name) => view.homes.get(name)?.nodeId,
    );
    return [...homeIds, (copy ?? convert ?? cutover.adoption)?.nodeId]
      .flatMap((id) => tx.nodes.get(id ?? "") ?? [])
      .some((node) => unreachableProblem(view, node) !== undefined);
  });
}
