import { durationText } from "../../../model/duration-text.ts";
import { patienceMs } from "../../../model/labels/service-options.ts";
import { failsOverAlone } from "../../../model/node/leases.ts";
import { serviceName } from "../rows.ts";
import type { Fate } from "./forecast.ts";
import { changeOf, type RiskView } from "./risk-view.ts";

/** Names the failovers that the cluster's patience delays. The operator has chosen it, so it is no risk. */
export function patienceNotes({ tx }: RiskView, replaced: readonly Fate[]): readonly string[] {
  return [...new Set(replaced.map(({ service }) => service))]
    .filter(({ spec }) => failsOverAlone(spec.annotations.labels))
    .flatMap((service) => {
      const actualMs = patienceMs(service, tx.clusters.all()[0]);
      const ownMs = patienceMs(service, undefined);
      if (actualMs <= ownMs) return [];
      const value = `${ownMs / 1000}s`;
      const { advice, command } = changeOf(service, {
        purpose: "To exempt it",
        compose: (key) => `add "patience: ${value}" to the x-skein of ${key}`,
        flags: `--patience ${value}`,
      });
      return `The cluster's patience of ${durationText(actualMs)} delays the failover of ${serviceName(service)}. ${advice} "${command ?? ""}".`;
    })
    .sort();
}
