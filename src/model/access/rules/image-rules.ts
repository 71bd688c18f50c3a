import type { ContainerSpec } from "../../generated/types.ts";
import { isStoredImage, splitReference, registryOf } from "../../images/reference.ts";
import { deny, quoted, requireShare, type StackScope } from "./scope.ts";
import { CONTAINER } from "./task-rules.ts";

/** An engine resolves these to any image that it has. */
const IMAGE_ID = /^(sha256:)?[0-9a-f]+$/;

/** A stack's name has no slash, so no image fits two stacks. */
function isImageOf(stack: string, name: string): boolean {
  return name.startsWith(`${stack}/`);
}

/** For pushes and deletions. */
export function checkOwnImage(stacks: readonly string[], name: string): void {
  if (stacks.some((stack) => isImageOf(stack, name))) return;
  deny("image", `${quoted(name)} must begin with ${stacks.join("/ or ")}/`);
}

export function checkImage(scope: StackScope, image: string): void {
  const field = `${CONTAINER}Image`;
  if (IMAGE_ID.test(image)) deny(field, "a deployer must give a name and tag, not an ID");
  for (const name of storedNamesOf(scope, image)) {
    if (isImageOf(scope.stack, name)) continue;
    requireShare(
      scope,
      ["image", name],
      field,
      `${quoted(name)} is not an image of ${scope.stack}`,
    );
  }
}

/** The engine that built or pulled a stored image also finds it without the store's address. */
function storedNamesOf({ facts }: StackScope, image: string): readonly string[] {
  const { name, digest } = splitReference(image);
  if (isStoredImage(image)) return [name];
  const short = (text: string): string => text.replace(/^library\//, "");
  return facts
    .images()
    .filter((each) => short(each.name) === short(name) || each.digest === digest)
    .map((each) => each.name);
}

export function isSameRegistry(left: ContainerSpec, right: ContainerSpec): boolean {
  return registryOf(left.image) === registryOf(right.image);
}

/** An update keeps stored credentials, which a node would send to the new image's registry. */
export function withoutForeignLogin(
  container: ContainerSpec,
  stored: readonly ContainerSpec[],
): ContainerSpec {
  const auth = container.pullOptions?.registryAuth;
  const sources = stored.filter(({ pullOptions }) => auth && pullOptions?.registryAuth === auth);
  if (sources.length === 0 || sources.some((each) => isSameRegistry(each, container)))
    return container;
  return { ...container, pullOptions: undefined };
}
