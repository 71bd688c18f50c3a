import type { DataLoss } from "../../../model/board/risks.ts";
import { omissionsOf } from "../../volumes/core/omissions.ts";
import type { Fate } from "./forecast.ts";
import type { FoundRisk, RiskView } from "./risk-view.ts";

export function omissionRisks({ volumes }: RiskView, fates: readonly Fate[]): readonly FoundRisk[] {
  return volumes.homes.all().flatMap(({ name, path }) =>
    omissionsOf(volumes, name, fates).map(({ kind, title, detail, advice }): FoundRisk => ({
      key: `${kind}:${name}`,
      title: `${path || name} ${title}`,
      detail,
      advice,
    })),
  );
}

export function withOmissions(
  { volumes }: RiskView,
  loss: DataLoss,
  fates: readonly Fate[],
): DataLoss {
  if (loss.copy === "none") return loss;
  const more = omissionsOf(volumes, loss.name, fates).map((each) => each.loss);
  return { ...loss, text: [loss.text, ...more].join(". ") };
}
