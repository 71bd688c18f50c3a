import { type ControlDeps, onBehalfOf } from "../../../../manager/control-api/control-deps.ts";
import { CUTOVERS } from "../../../../manager/replicated-store/records/project-records.ts";
import { notFound } from "../../../../manager/validation/refuse.ts";
import type { Cutover } from "../../../../model/generated/types.ts";
import { childController } from "../../../../system/async/deadline.ts";
import { WaitGroup } from "../../../../system/async/wait-group.ts";
import { Wake } from "../../../../system/async/wake.ts";
import { type Route, serve } from "../../../../system/rpc.ts";
import { ProjectsService } from "../../../../wire/generated/services.ts";
import { beginCutover, withoutSpecs } from "./begin.ts";
import { carryOutCutover } from "./carry-out.ts";
import { CutoverCall, type CutoverDeps } from "./cutover-call.ts";

const RETRY_MS = 1000;

/** Carries out the stored cutovers, including those of earlier leaders. */
export class Cutovers {
  readonly #deps: CutoverDeps;
  /** By project. */
  readonly #running = new Map<string, { call: CutoverCall; controller: AbortController }>();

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
        return { ...withoutSpecs(cutover), ...this.#running.get(name)?.call.progress, caller: {} };
      }),
    ];
  }

  async run(signal: AbortSignal): Promise<void> {
    const { store, log } = this.#deps;
    const changed = new Wake();
    const work = new WaitGroup((error) => log.error("a cutover failed", { error }));
    const unsubscribe = store.onCommit(({ changes }) => {
      if (changes.some((change) => CUTOVERS.isChangedBy(change))) changed.set();
    });
    try {
      while (!signal.aborted) {
        const open = store
          .view((tx) => CUTOVERS.keys(tx).flatMap((name) => CUTOVERS.get(tx, name) ?? []))
          .filter(({ phase }) => phase !== "done");
        // An admin has taken the lock.
        for (const { call, controller } of this.#running.values())
          if (!open.some(({ id }) => id === call.cutover.id)) controller.abort();
        for (const cutover of open.filter(({ name }) => !this.#running.has(name)))
          work.start(this.#attempt(cutover, signal).finally(() => changed.set()));
        await changed.wait(signal);
      }
    } finally {
      unsubscribe();
      await work.settled();
    }
  }

  async #attempt(cutover: Cutover, term: AbortSignal): Promise<void> {
    const { controller, release } = childController(term);
    const call = new CutoverCall(this.#deps, cutover, controller.signal);
    this.#running.set(cutover.name, { call, controller });
    try {
      await carryOutCutover(call);
    } catch (error) {
      await call.clock.sleep(RETRY_MS, call.signal);
      if (!call.signal.aborted)
        this.#deps.log.warn("a cutover is resumed", { reason: call.failureOf(error) });
    } finally {
      controller.abort();
      release();
      this.#running.delete(cutover.name);
    }
  }
}
