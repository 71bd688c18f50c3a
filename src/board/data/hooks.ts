import { useLayoutEffect, useState } from "preact/hooks";
import { messageOf } from "../../base/errors.ts";
import { repeat, requestJson } from "./api.ts";

/** Returns `read()`, and renders again whenever `target` fires `event`. */
export function useBrowserValue<T>(target: EventTarget, event: string, read: () => T): T {
  const [value, setValue] = useState(read);
  useLayoutEffect(() => {
    const update = (): void => setValue(read());
    target.addEventListener(event, update);
    return () => target.removeEventListener(event, update);
  }, []);
  return value;
}

export function useIsVisible(): boolean {
  return useBrowserValue(document, "visibilitychange", () => !document.hidden);
}

interface Polled<T> {
  readonly value?: T;
  readonly error?: string;
}

/** Polls while the tab is visible. A failure keeps the last value. */
export function usePolled<T>(path: string, pauseMs: number, body?: object): Polled<T> {
  const [result, setResult] = useState<Polled<T>>({});
  const isVisible = useIsVisible();
  useLayoutEffect(() => {
    if (!isVisible) return undefined;
    return repeat(
      pauseMs,
      async (signal) => setResult({ value: await requestJson<T>(path, body, signal) }),
      (error) => setResult((last) => ({ ...last, error: messageOf(error) })),
    );
  }, [path, isVisible]);
  return result;
}
