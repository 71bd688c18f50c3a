import { listNames } from "../../../base/text.ts";
import { failsOverAlone } from "../../../model/node/leases.ts";
import { confirmGaps, holdsReplies } from "../../../model/task/confirm-gaps.ts";
import { subjectOf } from "../outages/maintenance.ts";
import { serviceName } from "../rows.ts";
import type { FoundRisk, RiskView } from "./risk-view.ts";

/** Reports each project whose `confirm` covers none of its writes, or not all of them. */
export function confirmRisks({ tx }: RiskView): readonly FoundRisk[] {
  return [...Map.groupBy(tx.services.all(), subjectOf)].flatMap(([name, services]): FoundRisk[] => {
    const confirming = services.filter(({ spec }) => holdsReplies(spec.annotations.labels));
    if (confirming.length === 0) return [];
    const specs = services.map(({ spec }) => spec);
    if (!specs.some(({ annotations }) => failsOverAlone(annotations.labels)))
      return [
        {
          key: `confirm:${name}`,
          title: `confirm has no effect on ${listNames(confirming.map(serviceName).sort())}`,
          detail: `No service of ${name} has standby: auto, so no reply waits for a standby.`,
          advice: "Set standby: auto on the services with its data, or remove confirm.",
        },
      ];
    const gaps = confirmGaps(specs);
    if (gaps.length === 0) return [];
    return [
      {
        key: `unconfirmed:${name}`,
        title: `confirm does not cover all writes of ${name}`,
        detail: `It does not cover ${gaps.join("; ")}.`,
        advice: "Accept this if the last seconds of those writes may be lost.",
      },
    ];
  });
}
