import type { Service } from "../../../../cli/engine-api/service.ts";
import { canonicalImage, hasDigest, type Pin } from "../../../../model/images/pins.ts";
import type { VolumeUse } from "../fields/read-volume.ts";
import type { ProjectModel } from "../project/project-service.ts";
import type { StackTrust } from "./stack-trust.ts";
import { isOnEveryNode } from "../../../../model/task/system-paths.ts";

export interface PinnedProject {
  readonly model: ProjectModel;
  readonly selected: ReadonlySet<string>;
  readonly existing: readonly Service[];
  /** The services whose image could not be pulled, so that its volumes are unknown. */
  readonly unpulled: ReadonlyMap<string, unknown>;
  /** The images that a deployer's command would use. */
  readonly deployersPins: { get(tag: string, service?: Service): Pin | undefined };
}

/** Describes each service that loses a deployer's choice on which its data may depend. */
export function lostChoices(trust: StackTrust, project: PinnedProject): readonly string[] {
  const { model, selected, existing, unpulled, deployersPins } = project;
  return [...model.services].flatMap(([key, { image = "", volumes = [] }]) => {
    const tag = canonicalImage(image);
    const deployed = existing.find(({ Spec: spec }) => trust.keyOf(spec) === key);
    if (!selected.has(key) || (deployed ? trust.keeps(deployed) : trust.tags.has(tag))) return [];
    const former = deployersPins.get(tag, deployed)?.reference ?? "";
    if (volumes.some(holdsData) && hasDigest(former) && former !== model.pins?.get(key)?.reference)
      return lossText(trust, key, `the image ${former}`);
    const hasOtherVolumes = deployed?.Spec.TaskTemplate.ContainerSpec?.Mounts?.some(
      ({ Type, Target }) => Type === "volume" && volumes.every(({ target }) => target !== Target),
    );
    return unpulled.has(key) && hasOtherVolumes === true
      ? lossText(trust, key, "the volumes that are not in the files")
      : [];
  });
}

function lossText({ deployer }: StackTrust, key: string, lost: string): string {
  return `${key} or its image needs an admin, so it does not keep ${lost}, which ${deployer} may have chosen. To keep that, write it in the file.`;
}

function holdsData({ type, source = "", read_only: isReadOnly }: VolumeUse): boolean {
  return (
    type === "volume" || (type === "bind" && isReadOnly !== true && !isOnEveryNode(source, "write"))
  );
}
