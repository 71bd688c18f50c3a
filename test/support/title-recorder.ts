/** Stands in for ava and for the rig's guard in `list-titles.ts`. Records titles and runs nothing. */
import type { ResolveHookSync } from "node:module";

export const titles: string[] = [];

function record(title: string): void {
  titles.push(title.replace(/ \(skipped: needs [^)]+\)$/, ""));
}

function ignore(): void {}

const hook = Object.assign(() => undefined, { always: ignore });

export default Object.assign(record, {
  serial: record,
  skip: record,
  before: ignore,
  beforeEach: ignore,
  after: hook,
  afterEach: hook,
});

/** The real guard needs root and may install packages. */
export function rigTests(): Promise<typeof record> {
  return Promise.resolve(record);
}

export const resolve: ResolveHookSync = (specifier, context, next) =>
  next(
    specifier === "ava" || specifier.endsWith("/rig/guard.js") ? import.meta.url : specifier,
    context,
  );
