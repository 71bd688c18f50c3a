import { messageOf } from "../../../../base/errors.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Image } from "../../../../model/images/image-types.ts";
import { splitReference } from "../../../../model/images/reference.ts";
import { ignoreFailure } from "../../../images/cli/inspect-image.ts";
import { storeNameOf } from "../../../images/cli/own-engine.ts";
import { IMAGES_PATH, listImages } from "../../../images/cli/push-image.ts";
import { defaultImageName } from "../../core/project/image.ts";
import { findStored } from "../images/build-project.ts";
import type { DownScope } from "./down-volumes.ts";
import { composeNameOf } from "./project-services.ts";

/**
 * Returns the stored images that `down --rmi` deletes: those with a service's default name, or with
 * "all", any that the files build. Other stored images may exist nowhere else.
 */
export async function chooseImages(
  context: CommandContext,
  { stack, project, removed }: Omit<DownScope, "recorded">,
  {
    rmi,
    services = [],
  }: { readonly rmi?: string | undefined; readonly services?: readonly string[] },
): Promise<readonly Image[]> {
  if (rmi === undefined) return [];
  const stored = (await listImages(context).catch(ignoreFailure)) ?? [];
  const all = [
    ...(project?.model.services.keys() ?? []),
    ...removed.map((each) => composeNameOf(stack, each)),
  ];
  const chosen = new Set<Image>();
  for (const key of services.length > 0 ? services : all) {
    const { image, build } = project?.model.services.get(key) ?? {};
    if (project && !build) continue;
    const { name } = splitReference(
      await storeNameOf(context, stack, defaultImageName(stack, key)),
    );
    for (const each of stored) if (each.Name === name) chosen.add(each);
    if (rmi !== "all" || image === undefined) continue;
    const tagged = findStored(stored, await storeNameOf(context, stack, image));
    if (tagged) chosen.add(tagged);
  }
  return [...chosen];
}

/** As in Compose, an image that is still in use is no failure. */
export async function removeImages(
  { client, stdout, stderr }: CommandContext,
  images: readonly Image[],
): Promise<void> {
  for (const { Reference: reference } of images) {
    try {
      await client.delete(`${IMAGES_PATH}/${encodeURIComponent(reference)}`);
      stdout.write(`Removing image ${reference}\n`);
    } catch (error) {
      ignoreFailure(error);
      stderr.write(`Keeping image ${reference}: ${messageOf(error)}\n`);
    }
  }
}
