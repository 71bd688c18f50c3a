/** Released callers end a stream through its `wake`, which was a `StreamWake`. */
import type { Feed } from "../../src/manager/dispatcher/session.ts";
import type { Listener } from "../../src/manager/logbroker/listener.ts";
import { forwardAbort } from "../../src/system/async/deadline.ts";
import { Wake, type WaitTimeout } from "../../src/system/async/wake.ts";

export function wrapStream<C extends typeof Feed | typeof Listener>(current: C): C {
  return new Proxy(current, {
    construct(target, args, subclass) {
      const stream = Reflect.construct(target, args, subclass) as Feed | Listener;
      return Object.assign(stream, { wake: endingWake(stream.controller) });
    },
  });
}

/** Adds the members of a `StreamWake`, with `controller` as their state. */
function endingWake(controller: AbortController): Wake {
  const { signal: ended } = controller;
  const wake = new Wake();
  const wait = wake.wait.bind(wake);
  Object.defineProperty(wake, "hasEnded", { get: () => ended.aborted });
  return Object.assign(wake, {
    wait: (signal = ended, timeout?: WaitTimeout) =>
      wait(signal === ended ? ended : AbortSignal.any([signal, ended]), timeout),
    end: (reason?: unknown) => controller.abort(reason),
    endWith: (signal: AbortSignal) => forwardAbort(signal, controller),
    throwIfEnded: () => ended.throwIfAborted(),
  });
}
