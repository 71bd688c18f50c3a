import { err, ok, type Result } from "../../../base/result.ts";
import { compareNames } from "../../../model/board/text.ts";
import type { HostFacts } from "./host-facts.ts";

export interface PackageFolder {
  readonly path: string;
  readonly files: readonly string[];
}

export interface DebianPackage {
  readonly path: string;
  /** RELEASE+TIME.COMMIT */
  readonly version: string;
}

export const PACKAGE_NAME = /^skein_([\d.]+\+\d{14}\.[\w.]+)_(\w+)\.deb$/;
const ARCHITECTURES = ["amd64", "arm64"];
const BY_HAND = "by hand (docs/start/install.md), then repeat this command";

/** Returns the newest package for the host. */
export function packageFor(facts: HostFacts, folder: PackageFolder): Result<DebianPackage, string> {
  const { system, architecture, hasSystemd } = facts;
  if (!hasSystemd || !ARCHITECTURES.includes(architecture)) {
    const lack = !hasSystemd
      ? "without systemd"
      : architecture
        ? `on ${architecture}`
        : "without apt";
    return err(
      `cannot install on ${system} ${lack}. Use Debian or Ubuntu on amd64 or arm64, or install Docker and Skein ${BY_HAND}`,
    );
  }
  const newest = folder.files
    .flatMap((name) => {
      const [, version = "", itsArchitecture] = PACKAGE_NAME.exec(name) ?? [];
      return itsArchitecture === architecture ? { path: `${folder.path}/${name}`, version } : [];
    })
    .sort((left, right) => compareNames(left.version, right.version))
    .at(-1);
  if (newest) return ok(newest);
  return err(
    `${folder.path} has no skein_*_${architecture}.deb. Build it with 'npm run release', or name its directory with --from`,
  );
}

/** Returns the package that a new node needs, or undefined if its installation can stay. */
export function packageToAdd(
  facts: HostFacts,
  folder: PackageFolder,
): Result<DebianPackage | undefined, string> {
  const found = packageFor(facts, folder);
  if (facts.hasSkein && facts.packageVersion === "")
    return facts.hasDocker ? ok(undefined) : err(`Docker is missing: install it ${BY_HAND}`);
  if (!facts.isPackageComplete || !facts.hasDocker) return found;
  const isNewer = found.ok && compareNames(found.value.version, facts.packageVersion) > 0;
  return isNewer ? found : ok(undefined);
}

/** Returns the package that upgrades the host, or undefined if the host runs it. */
export function packageToUpgrade(
  facts: HostFacts,
  folder: PackageFolder,
): Result<DebianPackage | undefined, string> {
  if (facts.packageVersion === "") {
    const versions = folder.files.flatMap((name) => PACKAGE_NAME.exec(name)?.[1] ?? []);
    return runsVersion(facts, versions.sort(compareNames).at(-1) ?? "")
      ? ok(undefined)
      : err("Skein is not from the Debian package: upgrade it by hand (docs/operate/upgrade.md)");
  }
  const found = packageFor(facts, folder);
  if (!found.ok) return found;
  const { version, path } = found.value;
  if (compareNames(version, facts.packageVersion) < 0) {
    return err(
      `${path} is older than the installed ${facts.packageVersion}. To downgrade, see docs/operate/upgrade.md`,
    );
  }
  return facts.isPackageComplete && runsVersion(facts, version) ? ok(undefined) : found;
}

/** A package's version has "." for the "-" of a modified checkout. */
export function runsVersion({ commit }: HostFacts, version: string): boolean {
  return commit !== "" && version.endsWith(`.${commit.replace(/[^a-z\d]/gi, ".")}`);
}
