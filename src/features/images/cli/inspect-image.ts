import { OperationalError } from "../../../base/errors.ts";
import type { CommandContext } from "../../../cli/command.ts";
import { registryAuthHeader } from "../../../cli/spec/registry-auth.ts";
import { TASK_IMAGE_HEADER, isStoredImage } from "../../../model/images/reference.ts";
import { buildsOnClient, inspectOwnImage, type ImageInspection } from "./own-engine.ts";

export function inspectOnManager(
  { client }: CommandContext,
  image: string,
  query: { readonly manifests?: boolean } = {},
): Promise<ImageInspection | undefined> {
  return client
    .get<object>(`/images/${encodeURIComponent(image)}/json`, query)
    .catch(ignoreFailure);
}

export async function inspectOnBuilder(
  context: CommandContext,
  image: string,
): Promise<ImageInspection | undefined> {
  return (await buildsOnClient(context))
    ? inspectOwnImage(context, image, false)
    : inspectOnManager(context, image);
}

/** Uses the manager's engine, or a deployer's own. Returns undefined if that cannot get the image. */
export async function pullAndInspect(
  context: CommandContext,
  image: string,
  withRegistryAuth: boolean,
): Promise<ImageInspection | undefined> {
  const { client, stdout } = context;
  if (await client.isDeployer()) return inspectOwnImage(context, image, !isStoredImage(image));
  const found = await inspectOnManager(context, image);
  if (found !== undefined || isStoredImage(image)) return found;
  const pull = async (): Promise<void> => {
    const auth = withRegistryAuth ? await registryAuthHeader(image, context) : {};
    const headers = { ...auth, [TASK_IMAGE_HEADER]: encodeURI(image) };
    const query = { fromImage: image };
    let hasBegun = false;
    for await (const _progress of client.download("/images/create", { query, headers })) {
      if (!hasBegun) stdout.write(`Pulling ${image.replace(/@.*/, "")}\n`);
      hasBegun = true;
    }
  };
  return pull().then(() => inspectOnManager(context, image), ignoreFailure);
}

export function ignoreFailure(error: unknown): undefined {
  if (!(error instanceof OperationalError) || error.code === "cancelled") throw error;
}
