import { type ControlDeps, onBehalfOf } from "../../../../manager/control-api/control-deps.ts";
import { CUTOVERS } from "../../../../manager/replicated-store/records/project-records.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import { notFound } from "../../../../manager/validation/refuse.ts";
import type { Cutover } from "../../../../model/generated/types.ts";
import { runStoredJobs, type StoredJobs } from "../../../../manager/leader/stored-jobs.ts";
import { type Route, serve } from "../../../../system/rpc.ts";
import { ProjectsService } from "../../../../wire/generated/services.ts";
import { beginCutover, withoutSpecs } from "./begin.ts";
import { carryOutCutover } from "./carry-out.ts";
import { CutoverCall, type CutoverDeps } from "./cutover-call.ts";

/** A cutover in a phase of a newer release waits for a leader that knows the phase. */
const OPEN_PHASES: readonly Cutover["phase"][] = [
  "preparing",
  "stopping",
  "moving",
  "starting",
  "watching",
  "finishing",
  "returning",
];

/** Carries out the stored cutovers, including those of earlier leaders. */
export class Cutovers {
  readonly #deps: CutoverDeps;
  /** By project. */
  readonly #running = new Map<string, CutoverCall>();

  constructor(deps: CutoverDeps) {
    this.#deps = deps;
  }

  routes(deps: ControlDeps): readonly Route[] {
    return [
      serve(ProjectsService.BeginCutover, async (request, context) => {
        const options = onBehalfOf(context);
        await deps.store.update((tx) => beginCutover(tx, deps, request, options.caller), options);
        return {};
      }),
      serve(ProjectsService.GetCutover, async ({ name }) => {
        const cutover =
          deps.store.view((tx) => CUTOVERS.get(tx, name)) ?? notFound("cutover", name);
        return { ...withoutSpecs(cutover), ...this.#running.get(name)?.progress, caller: {} };
      }),
    ];
  }

  run(term: AbortSignal): Promise<void> {
    const jobs: StoredJobs<Cutover> = {
      failure: "a cutover failed",
      isAffectedBy: (change) => CUTOVERS.isChangedBy(change),
      plan: (tx) => ({ jobs: CUTOVERS.keys(tx).flatMap((name) => openCutover(tx, name) ?? []) }),
      keyOf: ({ name }) => name,
      // An admin may have taken the lock.
      isWanted: (tx, { name, id }) => openCutover(tx, name)?.id === id,
      run: (cutover, signal) => {
        const call = new CutoverCall(this.#deps, cutover, signal);
        this.#running.set(cutover.name, call);
        return carryOutCutover(call).finally(() => this.#running.delete(cutover.name));
      },
    };
    return runStoredJobs(this.#deps, jobs, term);
  }
}

function openCutover(tx: ReadTx, name: string): Cutover | undefined {
  const cutover = CUTOVERS.get(tx, name);
  return cutover && OPEN_PHASES.includes(cutover.phase) ? cutover : undefined;
}
