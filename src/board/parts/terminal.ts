import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import { messageOf } from "../../base/errors.ts";
import type { ShellInput, ShellOutput } from "../../model/board/details.ts";
import { events, request } from "../data/api.ts";

/** Runs a shell in the task until it exits or `signal` aborts. */
export async function runTerminal(
  element: HTMLElement,
  taskId: string,
  signal: AbortSignal,
): Promise<void> {
  const terminal = new Terminal({ fontFamily: getComputedStyle(element).fontFamily, fontSize: 13 });
  const fit = new FitAddon();
  terminal.loadAddon(fit);
  terminal.open(element);
  fit.fit();
  addEventListener("resize", () => fit.fit(), { signal });
  signal.addEventListener("abort", () => terminal.dispose());
  let isConnected = false;
  for await (const { shellId, text } of events<ShellOutput>(`tasks/${taskId}/shell`, signal, {})) {
    if (!isConnected) connectInput(terminal, shellId);
    isConnected = true;
    await new Promise<void>((resolve) => terminal.write(text, resolve));
  }
  // Releases the Tab and Escape keys.
  terminal.attachCustomKeyEventHandler(() => false);
}

/** Sends one request at a time to keep the order. Keys typed during a request share the next one. */
function connectInput(terminal: Terminal, shellId: string): void {
  let queue: Promise<unknown> = Promise.resolve();
  const typed: string[] = [];
  const send = (input: () => ShellInput): void => {
    queue = queue
      .then(() => request(`shells/${shellId}`, input()))
      .catch((error: unknown) => terminal.writeln(messageOf(error)));
  };
  const resize = (): void => send(() => ({ columns: terminal.cols, rows: terminal.rows }));
  terminal.onData((text) => {
    if (typed.push(text) === 1) send(() => ({ text: typed.splice(0).join("") }));
  });
  terminal.onResize(resize);
  resize();
  terminal.focus();
}
