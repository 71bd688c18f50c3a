// Compose may run the same files under another name, as after a forgotten `-p`.

import type { ContainerDetails } from "../../../../cli/engine-api/container.ts";
import { makeContainerSpec, makeTaskSpec } from "../../../../model/generated/types.ts";
import {
  composeProgramOf,
  mayShare,
  rivalryOf,
  type Program,
} from "../../../../model/task/second-writer.ts";
import { err, ok, type Result } from "../../../../base/result.ts";
import { containerNameOf } from "../up/adoption.ts";
import { adoptionAdvice, withAdoptionAdvice } from "./compose-flags.ts";
import type { Effect } from "../up/effects.ts";

/** A mount of a service, and a container of another Compose project that writes there. */
export interface ComposeOverlap {
  readonly write: Program & { readonly target: string; readonly isExternal: boolean };
  readonly container: ContainerDetails;
  /** The volume or path. */
  readonly shared: string;
  /** False if the project writes there already, also under Compose. */
  readonly isNew: boolean;
  readonly isSameFolder: boolean;
}

/** Applies the rule for two projects of the cluster. Returns an effect if the user may overrule it. */
export function judgeComposeOverlap(overlap: ComposeOverlap): Result<Effect | undefined, string> {
  const { write, container, shared, isNew, isSameFolder } = overlap;
  const { Image: image, Labels: labels, Env: env } = container.Config;
  const program = composeProgramOf(labels, image);
  if (!program) return ok(undefined);
  const { project } = program;
  const rival = {
    ...program,
    name: containerNameOf(container),
    // In one folder, a service is the same program whatever its image is called.
    project: isSameFolder ? write.project : project,
    task: makeTaskSpec({ container: makeContainerSpec({ env: env ?? [] }) }),
  };
  const rivalry = rivalryOf(rival, write, write.target);
  if (!rivalry || (rivalry === "copy" && write.isExternal && !isSameFolder)) return ok(undefined);
  const owner = `${rival.name}, which docker compose ${container.State.Running ? "runs" : "starts at each boot"} in project ${project}`;
  const refusal = (risk: string, remedy: string): string =>
    withAdoptionAdvice(
      `services.${write.key}.volumes: ${shared} has the data of ${owner}, and ${risk}. Nothing was changed.\n` +
        `For separate data, give this project another volume name or path. ${remedy}.`,
      labels,
    );
  if (!mayShare(rival, write, write.target))
    return err(
      refusal(
        `a second ${write.key} could destroy it`,
        `If this project replaces that one, first run "docker compose -p ${project} stop" and "docker update --restart=no ${rival.name}"`,
      ),
    );
  if (!isNew) return ok(undefined);
  return ok({
    cost: "data",
    text: `lets ${write.key} write ${shared} beside ${owner}`,
    advice: adoptionAdvice(labels),
    refusal: refusal("both projects would write it", "If both may write there, add --yes"),
  });
}
