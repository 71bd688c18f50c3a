import type { VNode } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { messageOf } from "../../base/errors.ts";
import type { BoardPlan } from "../../model/board/details.ts";
import type { BoardAction } from "../../model/board/messages.ts";
import { request, requestJson } from "../data/api.ts";
import type { ViewProps } from "../data/scene.ts";

/** Shows the action's effect first. A separate button runs it, so a double click cannot. */
export function ActionButton({
  scene,
  action,
  label,
}: ViewProps & { action: BoardAction; label: string }): VNode | null {
  const [planned, setPlanned] = useState<{ action: BoardAction; plan: BoardPlan }>();
  const [error, setError] = useState("");
  const isOpen = planned !== undefined && planned.plan === scene.preview;
  const close = (): void => scene.setPreview(undefined);
  // Editing the action withdraws its preview.
  useLayoutEffect(() => {
    if (isOpen) close();
  }, [action.replicas, scene.canWrite]);
  if (!scene.canWrite) return null;
  const fail = (cause: unknown): void => setError(messageOf(cause));
  const preview = async (): Promise<void> => {
    setError("");
    const plan = await requestJson<BoardPlan>("plan", action);
    setPlanned({ action, plan });
    scene.setPreview(plan);
  };
  const run = (): void => {
    close();
    request("run", { ...planned?.action, version: planned?.plan.version }).catch(fail);
  };
  return (
    <>
      <button class="button" aria-expanded={isOpen} onClick={() => void preview().catch(fail)}>
        {label}…
      </button>
      {error && (
        <p class="effect error" role="alert">
          {error}
        </p>
      )}
      {isOpen && (
        <div class="effect">
          <p role="alert">{planned.plan.effect}</p>
          <pre>{planned.plan.command}</pre>
          <button class="button primary" onClick={run}>
            Confirm
          </button>
          <button class="button" onClick={close}>
            Cancel
          </button>
        </div>
      )}
    </>
  );
}
