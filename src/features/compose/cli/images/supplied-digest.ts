import type { CommandContext } from "../../../../cli/command.ts";
import { canonicalImage } from "../../../../model/images/pins.ts";
import { splitReference } from "../../../../model/images/reference.ts";
import { lookUpImage } from "../../../images/cli/image-digest.ts";
import type { ImageInspection } from "../../../images/cli/own-engine.ts";
import { runOnBuilder } from "./bake.ts";
import { repositoryOf } from "./project-pins.ts";

/** Returns the digest under which the repository of the canonical `tag` has an engine's image, if it does. */
export async function suppliedDigest(
  context: CommandContext,
  tag: string,
  { Id: id, RepoDigests: listed }: ImageInspection,
): Promise<string | undefined> {
  const found = listed?.find((each) => canonicalImage(each).startsWith(`${repositoryOf(tag)}@`));
  if (found === undefined) return undefined;
  const { digest } = splitReference(found);
  // containerd's image store lists the image's own ID for every tag, also for that of a local build.
  if (digest !== id) return digest;
  const reference = `${tag}@${digest}`;
  if (await lookUpImage(context, reference, {})) return digest;
  // This uses the user's login, without sending it to the cluster.
  const args = ["buildx", "imagetools", "inspect", "--raw", "--", reference];
  return (await runOnBuilder(context, { args, isQuiet: true })) === 0 ? digest : undefined;
}
