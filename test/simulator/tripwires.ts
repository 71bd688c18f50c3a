// Real time and randomness would make two runs of one seed differ, so they throw during a
// simulation. The error is also reported to the simulation, in case the code under test swallows
// it. ava and Node.js are unaffected, because they keep references to the originals.

const realDate = globalThis.Date;

export class TripwireError extends Error {
  override readonly name = "TripwireError";
}

interface Wire {
  readonly target: Record<string, unknown>;
  readonly property: string;
  readonly name: string;
}

const WIRES: readonly Wire[] = [
  ...wiresOn(globalThis, "", ["setTimeout", "setInterval", "setImmediate", "fetch"]),
  ...wiresOn(realDate, "Date.", ["now"]),
  ...wiresOn(Math, "Math.", ["random"]),
  ...wiresOn(performance, "performance.", ["now"]),
  ...wiresOn(AbortSignal, "AbortSignal.", ["timeout"]),
  ...wiresOn(crypto, "crypto.", ["randomUUID", "getRandomValues"]),
  ...wiresOn(process, "process.", ["hrtime"]),
];

type OnTrip = (error: TripwireError) => void;

const listeners = new Set<OnTrip>();
let disarmAll: (() => void) | undefined;

/**
 * Makes `Date.now`, `new Date()`, `Math.random`, timers and similar globals throw until the
 * returned function is called. Calls may overlap; the last one to disarm restores the globals.
 * Every `onTrip` is called for every violation, because its source is unknown.
 */
export function armTripwires(onTrip: OnTrip): () => void {
  listeners.add(onTrip);
  disarmAll ??= replaceAll();
  return () => {
    listeners.delete(onTrip);
    if (listeners.size > 0) return;
    disarmAll?.();
    disarmAll = undefined;
  };
}

function trip(name: string): never {
  const error = new TripwireError(`${name} was used while a simulation runs: take it from a seam`);
  // A report that is cut short must still name the caller.
  const callers = error.stack?.split("\n").slice(3, 9) ?? [];
  error.message = [error.message, ...callers].join("\n");
  for (const listener of listeners) listener(error);
  throw error;
}

function replaceAll(): () => void {
  const restores = WIRES.map(({ target, property, name }) => {
    const own = Object.getOwnPropertyDescriptor(target, property);
    Object.defineProperty(target, property, {
      value: () => trip(name),
      configurable: true,
      writable: true,
      enumerable: own?.enumerable ?? false,
    });
    return (): void => {
      if (own === undefined) Reflect.deleteProperty(target, property);
      else Object.defineProperty(target, property, own);
    };
  });
  globalThis.Date = new Proxy(realDate, {
    construct: (target, args: unknown[]) => {
      if (args.length > 0) return Reflect.construct(target, args) as Date;
      // The cron library reads the time as a default that it does not use. A constant would expose a use.
      return isCalledByCron() ? new target(0) : trip("new Date()");
    },
    apply: () => trip("Date()"),
  });
  restores.push(() => {
    globalThis.Date = realDate;
  });
  return () => restores.forEach((restore) => restore());
}

/** Sweeps run without stack traces. */
function isCalledByCron(): boolean {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 4;
  const { stack = "" } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return stack.includes("/croner/");
}

function wiresOn(target: object, prefix: string, properties: readonly string[]): readonly Wire[] {
  return properties.map((property) => ({
    target: target as Record<string, unknown>,
    property,
    name: `${prefix}${property}`,
  }));
}
