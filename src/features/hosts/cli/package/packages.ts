import { readdir, readFile } from "node:fs/promises";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { must } from "../../../../base/assert.ts";
import { errnoOf } from "../../../../base/errors.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { textFlag } from "../../../../cli/flags/flag.ts";
import { PACKAGE_NAME, type DebianPackage, type PackageSource } from "../../core/packages.ts";
import { readBuildRecord } from "./installation.ts";

export const FROM_FLAG = textFlag(
  "from",
  "Directory of Debian packages to install (default: SKEIN_PACKAGES, or a package of this program's version)",
  { takes: "directory" },
);

/** Returns the contents of one of the packages that `loadPackages` was given. */
export type PackageContents = (wanted: DebianPackage) => Buffer;

/** Unless a directory is named, this program's own version competes with those in `dist/` or the working directory. */
export async function findPackages(
  { env, folder }: CommandContext,
  from: string | undefined,
): Promise<PackageSource> {
  const named = from ?? env["SKEIN_PACKAGES"];
  if (named) {
    const path = resolve(folder, named);
    const files = await readdir(path).catch((error: unknown) =>
      refuse(`cannot list ${path} (${errnoOf(error)}): name the packages' directory with --from`),
    );
    return { path, files };
  }
  const ownVersion = readBuildRecord()?.version;
  const dist = fileURLToPath(new URL("../../../../../../dist", import.meta.url));
  const files = await readdir(dist).catch(() => []);
  if (files.some((name) => PACKAGE_NAME.test(name))) return { path: dist, files, ownVersion };
  return { path: folder, files: await readdir(folder).catch(() => []), ownVersion };
}

/** Reads or writes the package of each architecture, so that this cannot fail after a host has changed. */
export async function loadPackages(
  context: CommandContext,
  packages: readonly DebianPackage[],
  options: { readonly needsRestic: boolean },
): Promise<PackageContents> {
  const contents = new Map<string, Buffer>();
  for (const { architecture, path } of packages) {
    if (contents.has(architecture)) continue;
    if (path === undefined) {
      const { ownPackage } = await import("./own-package.ts");
      const record = must(readBuildRecord(), "this program can write a package");
      contents.set(architecture, await ownPackage(context, record, architecture, options));
    } else {
      const fail = (error: unknown): never => refuse(`cannot read ${path} (${errnoOf(error)})`);
      contents.set(architecture, await readFile(path).catch(fail));
    }
  }
  return ({ architecture }) => must(contents.get(architecture), "the package was loaded");
}
