import { resolve } from "node:path";
import { isInside } from "../../../../model/task/directories.ts";
import type { Project } from "../files/read-project.ts";

/** Says why `up` itself needs the path. */
export function ownFilesObstacle(
  path: string,
  { model, envFiles, folder }: Project,
): string | undefined {
  const services = [...model.services.values()];
  const files = [
    ...model.configs.values(),
    ...model.secrets.values(),
    ...model.buildSecrets.values(),
  ];
  const read = [
    ".",
    ...services.flatMap(({ at, build }) => [at.file, build?.context]),
    ...files.map(({ file }) => file),
    ...envFiles,
  ];
  const needed = read
    .flatMap((each) => (each === undefined ? [] : resolve(folder, each)))
    .find((each) => isInside(each, path));
  return (
    needed &&
    `"skein up" reads ${needed}: add :ro to the mount, and keep the data in another directory`
  );
}

/** Returns a line if a build may read the path, or "". */
export function buildWarning(path: string, { model, folder }: Project): string {
  const [key] =
    [...model.services].find(
      ([, { build }]) => build && isInside(path, resolve(folder, build.context ?? ".")),
    ) ?? [];
  if (key === undefined) return "";
  return `WARNING: ${path} is in the build context of ${key}, and later builds lack its files`;
}
