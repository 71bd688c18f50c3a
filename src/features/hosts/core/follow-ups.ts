import { compareNames } from "../../../model/board/text.ts";
import type { Labels } from "../../../model/labels/schema/label.ts";
import { LABELS } from "../../../model/labels/table.ts";

/** New clusters have these settings. An upgrade changes no behaviour, so it only names them. */
const SETTINGS = [
  [LABELS.cleanup, "To remove old images and limit logs", "skein swarm update --cleanup on"],
  [LABELS.rebalance, "To spread replicas after an outage", "skein swarm update --rebalance auto"],
] as const;

/** Returns the steps that remain after an upgrade from packages of these versions. "" is no package. */
export function followUps(cluster: Labels | undefined, formerVersions: readonly string[]): string {
  const steps: string[] = SETTINGS.flatMap(([label, purpose, command]) =>
    label.isSet(cluster) ? [] : `${purpose}:\n  ${command}\n`,
  );
  if (formerVersions.some((version) => version !== "" && compareNames(version, "0.3") < 0))
    steps.push(
      "To let a project's directories move and be backed up, restart it once, in its folder:\n  skein up --force-recreate\n",
    );
  return steps.join("");
}
