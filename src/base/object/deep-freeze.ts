let isEnabled = true;

/**
 * Freezes plain data recursively. Frozen parts are skipped, so a spread copy costs only its new
 * parts. Typed arrays cannot be frozen; callers must not modify them.
 */
export function deepFreeze<T>(value: T): T {
  if (!isEnabled || typeof value !== "object" || value === null) return value;
  if (ArrayBuffer.isView(value) || Object.isFrozen(value)) return value;
  Object.freeze(value);
  for (const part of Object.values(value)) deepFreeze(part);
  return value;
}

/**
 * Turns `deepFreeze` into a no-op. The daemon calls this at startup: V8 creates a hidden class for
 * every frozen copy of a frozen object, which costs a third of the time and memory of a store with
 * 100,000 tasks. Tests and simulations keep freezing to catch illegal writes.
 */
export function stopFreezing(): void {
  isEnabled = false;
}
