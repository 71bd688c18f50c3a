import type { VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { messageOf } from "../../base/errors.ts";
import type { BoardTask } from "../../model/board/messages.ts";
import type { BoardState } from "../../model/board/state.ts";
import { taskLabel } from "../../model/board/text.ts";
import { nodeName, type ViewProps } from "../data/scene.ts";

export function ShellButton({
  scene,
  task,
}: ViewProps & { task: BoardTask | undefined }): VNode | null {
  if (!scene.canWrite || task?.health !== "running") return null;
  return (
    <button
      class="shell"
      aria-label={`Shell in ${taskLabel(task)}`}
      onClick={() => scene.openShell(task)}
    >
      Shell
    </button>
  );
}

export function ShellDialog({
  state,
  task,
  onClose,
}: {
  state: BoardState;
  task: BoardTask;
  onClose: () => void;
}): VNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const screen = useRef<HTMLDivElement>(null);
  const [isStarted, setStarted] = useState(false);
  const [outcome, setOutcome] = useState("");
  useLayoutEffect(() => dialog.current?.showModal(), []);
  useLayoutEffect(() => {
    const element = screen.current;
    if (!element) return undefined;
    const closed = new AbortController();
    import("./terminal.ts")
      .then(({ runTerminal }) => runTerminal(element, task.id, closed.signal))
      .then(
        () => setOutcome("The shell has ended."),
        (error: unknown) => setOutcome(messageOf(error)),
      );
    return () => closed.abort();
  }, [isStarted]);
  return (
    <dialog ref={dialog} aria-labelledby="shell-title" onClose={onClose}>
      <div class="bar">
        <h2 id="shell-title">
          Shell in {taskLabel(task)} on {nodeName(state, task.nodeId)}
        </h2>
        <button class="button" onClick={() => dialog.current?.close()}>
          Close
        </button>
      </div>
      {isStarted ? (
        <div class="screen" ref={screen} />
      ) : (
        <>
          <p>
            This runs sh in the container, as the task's user and with access to its secrets. The
            manager logs that a shell was opened.
          </p>
          <button class="button primary" onClick={() => setStarted(true)}>
            Open shell
          </button>
        </>
      )}
      <p role="alert">{outcome}</p>
    </dialog>
  );
}
