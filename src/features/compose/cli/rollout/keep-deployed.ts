import { isStopped, startedSpec } from "../project/stopped-spec.ts";
import type { WantedService } from "../project/plan-project.ts";

/** Applies `up --no-recreate`: a deployed service is only started and scaled. */
export function keepDeployed(wanted: WantedService): WantedService {
  const { change, dependencies } = wanted;
  if (!change.current) return wanted;
  const { Spec: stored } = change.current;
  const started = isStopped(stored) ? startedSpec(stored) : stored;
  const [before, after] = [started, change.spec].map(({ Mode: mode }) => mode?.Replicated);
  const isScaled = before && after && Number(before.Replicas ?? 1) !== Number(after.Replicas ?? 1);
  const spec = isScaled ? { ...started, Mode: { Replicated: after } } : started;
  return {
    ...wanted,
    // The credentials are for the image in the files, which may be another.
    change: { ...change, spec, isSame: spec === stored, headers: {} },
    dependencies: new Map(
      [...dependencies].map(([key, each]) => [key, { ...each, restart: false }]),
    ),
  };
}
