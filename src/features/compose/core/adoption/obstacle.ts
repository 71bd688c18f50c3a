import type { ContainerDetails } from "../../../../cli/engine-api/container.ts";
import { COMPOSE_LABELS } from "../../../../model/labels/compose-labels.ts";
import type { NamedModel } from "../project/project-service.ts";
import { containerNameOf, keyOf } from "../up/adoption.ts";
import type { ScopeFlags } from "../up/select-services.ts";
import { withAdoptionAdvice } from "./compose-flags.ts";

export const STOP_FIRST = "run 'docker compose stop', and its named volumes will be used";

export interface AdoptFlags extends ScopeFlags {
  /** Undefined for a command that cannot adopt. */
  readonly adopt?: boolean | undefined;
}

/**
 * Returns what the user must do before the command can replace Compose's `running` containers, if
 * anything. With `mayOffer`, a question or a plan takes the place of `--adopt`.
 */
export function adoptionObstacle(
  { model }: NamedModel,
  running: readonly ContainerDetails[],
  { adopt, services, removeOrphans, dataFrom }: AdoptFlags,
  mayOffer: boolean,
): string | undefined {
  if (adopt === undefined || services.length > 0 || dataFrom !== undefined)
    return `adopt the whole project with 'skein up --adopt', or ${STOP_FIRST}`;
  const oneOff = running.find(({ Config }) => Config.Labels[COMPOSE_LABELS.oneOff] === "True");
  if (oneOff) return `wait until ${containerNameOf(oneOff)} has ended`;
  const disabled = running.map(keyOf).find((key) => model.disabledServices.has(key));
  if (disabled !== undefined)
    return `enable the profile of ${disabled} with --profile, or run 'docker compose stop ${disabled}'`;
  const orphan = running.find((each) => !model.services.has(keyOf(each)));
  if (orphan && !removeOrphans)
    return withAdoptionAdvice(
      `${keyOf(orphan)} is not in the files: add --remove-orphans to remove it`,
      orphan.Config.Labels,
    );
  if (!adopt && !mayOffer)
    return "to replace those containers, repeat the command with --adopt. --plan shows the changes";
  return undefined;
}
