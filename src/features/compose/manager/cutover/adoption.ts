// An adoption is a cutover that lasts until its command has started the services. The node stops
// and removes the containers of Docker Compose, so a command that has lost its lock cannot.

import { must } from "../../../../base/assert.ts";
import { PROJECTS } from "../../../../manager/replicated-store/records/project-records.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import { precondition } from "../../../../manager/validation/refuse.ts";
import { unreachableProblem } from "../../../../manager/volumes/core/problems.ts";
import { volumeView } from "../../../../manager/volumes/volume-records.ts";
import { watchStore } from "../../../../system/async/watch-store.ts";
import { adoptionVerdict } from "../../core/up/cutover-rules.ts";
import type { CutoverCall } from "./cutover-call.ts";
import { beginReturn } from "./return.ts";
import { retried } from "./steps.ts";

const POLL_MS = 1000;

/** Throws if the command has ended, or the node could not stop Compose. */
export function checkAdoption({ store, cutover }: CutoverCall): void {
  store.view((tx) => {
    if (PROJECTS.get(tx, cutover.name)?.lock?.isReleased !== false)
      precondition("the command ended before docker compose was stopped");
    const node = tx.nodes.get(cutover.adoption?.nodeId ?? "") ?? precondition("its node has left");
    const problem = unreachableProblem(volumeView(tx), node);
    if (problem !== undefined) precondition(problem);
  });
}

export async function stopCompose(call: CutoverCall): Promise<void> {
  const pooled = call.cutover.steps.flatMap(({ convert }) =>
    convert?.form === "pooled" ? convert.name : [],
  );
  await retried(call, undefined, () => call.orderCompose("stop-compose", pooled));
}

/** Waits for the command's result. The adoption then finishes, or another cutover takes it back. */
export async function watchAdoption(call: CutoverCall): Promise<void> {
  const { store, clock, signal, cutover } = call;
  using changed = watchStore(store, (change) => PROJECTS.keyChangedBy(change) === cutover.name);
  // No clocks are compared: the time counts from when this leader has first seen a renewal.
  let seen = { renewals: -1, atMs: 0 };
  const verdictIn = (tx: ReadTx): ReturnType<typeof adoptionVerdict> => {
    const project = must(PROJECTS.get(tx, cutover.name), "a cutover keeps its project's record");
    const { renewals = 0 } = project.lock ?? {};
    if (renewals !== seen.renewals) seen = { renewals, atMs: clock.monotonicMs() };
    return adoptionVerdict(project, clock.monotonicMs() - seen.atMs);
  };
  for (;;) {
    signal.throwIfAborted();
    const verdict = store.view(verdictIn);
    if (verdict === "finish") break;
    if (verdict === "wait") await changed.wait(signal, { clock, ms: POLL_MS });
    else if (await store.update((tx) => verdictIn(tx) === "return" && beginReturn(tx, call)))
      return;
  }
  await call.save({ phase: "finishing" });
}

/** If this fails, the containers stay stopped, and a later `up` offers to remove them. */
export async function finishAdoption(call: CutoverCall): Promise<void> {
  const adoption = must(call.cutover.adoption, "only an adoption has this phase");
  const result = await retried(call, undefined, () => call.orderCompose("remove-compose")).then(
    (archives) => ({ adoption: { ...adoption, archives } }),
    (cause: unknown) => ({ error: call.failureOf(cause) }),
  );
  await call.save({ ...result, phase: "done", obstacle: "" });
}
