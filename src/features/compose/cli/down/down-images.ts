import { messageOf } from "../../../../base/errors.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Image } from "../../../../model/images/image-types.ts";
import { ignoreFailure } from "../../../images/cli/inspect-image.ts";
import { storeNameOf } from "../../../images/cli/own-engine.ts";
import { IMAGES_PATH, listImages } from "../../../images/cli/push-image.ts";
import { defaultImageName } from "../../core/project/image.ts";
import { deletedImages, type BuiltImage } from "../../core/up/deleted-images.ts";
import { planBuild } from "../images/bake-file.ts";
import type { DownScope } from "./down-volumes.ts";

const NO_FILES =
  "Keeping all images, because only the Compose files show which can be built again. Delete them with 'skein image rm'\n";

/** Returns the stored images that `down --rmi` deletes. */
export async function chooseImages(
  context: CommandContext,
  { stack, project }: Pick<DownScope, "stack" | "project">,
  {
    rmi,
    services = [],
  }: { readonly rmi?: "local" | "all" | undefined; readonly services?: readonly string[] },
): Promise<readonly Image[]> {
  if (rmi === undefined) return [];
  if (!project) {
    context.stderr.write(NO_FILES);
    return [];
  }
  const built: BuiltImage[] = [];
  for (const [key, image] of planBuild(project).images) {
    if (services.length > 0 && !services.includes(key)) continue;
    const name = await storeNameOf(context, stack, image);
    built.push({ name, hasDefaultName: image === defaultImageName(stack, key) });
  }
  return deletedImages((await listImages(context).catch(ignoreFailure)) ?? [], built, rmi);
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
