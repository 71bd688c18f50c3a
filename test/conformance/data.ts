import type { ExecutionContext } from "ava";
import type { DataCheck, DataHost } from "./data-fixture.ts";
import { conversionChecks, putBackChecks } from "./origins.ts";
import { partialPointChecks, pointChecks, pointCopyChecks } from "./points.ts";
import { poolChecks, roundChecks } from "./pools.ts";
import type { RegisterTest } from "./storage.ts";

/** Registers the tests that every `Pools`, `PointStore` and `EngineOrigins` must pass. */
export function dataConformance(
  name: string,
  register: RegisterTest,
  withHosts: (
    t: ExecutionContext,
    body: (a: DataHost, b: DataHost) => Promise<void>,
  ) => Promise<void>,
): void {
  const check: DataCheck = (behaviour, body) =>
    register(`${name} ${behaviour}`, (t) => withHosts(t, (a, b) => body(t, a, b)));
  poolChecks(check);
  roundChecks(check);
  pointChecks(check);
  pointCopyChecks(check);
  partialPointChecks(check);
  conversionChecks(check);
  putBackChecks(check);
}
