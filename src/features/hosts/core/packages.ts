import { err, ok, type Result } from "../../../base/result.ts";
import { compareNames } from "../../../model/board/text.ts";
import type { HostFacts } from "./host-facts.ts";

const ARCHITECTURES = ["amd64", "arm64"] as const;
export type Architecture = (typeof ARCHITECTURES)[number];

export interface PackageSource {
  /** A directory that may have packages. */
  readonly path: string;
  readonly files: readonly string[];
  /** The version that this program can write itself, for any architecture. */
  readonly ownVersion?: string | undefined;
}

export interface DebianPackage {
  /** Undefined if this program writes it. */
  readonly path: string | undefined;
  /** RELEASE+TIME.COMMIT */
  readonly version: string;
  readonly architecture: Architecture;
}

export const PACKAGE_NAME = /^skein_([\d.]+\+\d{14}\.[\w.]+)_(\w+)\.deb$/;
const BY_HAND = "by hand (docs/reference/install.md), then repeat this command";

/** The time makes apt treat a later commit as an upgrade. */
export function packageVersionOf(release: string, isoTime: string, commit: string): string {
  return `${release}+${isoTime.replace(/\D/g, "").slice(0, 14)}.${commitPart(commit)}`;
}

export function packageText({ path, version }: DebianPackage): string {
  return path ?? `Skein ${version}`;
}

/** Returns the newest package for the host. */
export function packageFor(facts: HostFacts, source: PackageSource): Result<DebianPackage, string> {
  const { system, hasSystemd } = facts;
  const architecture = ARCHITECTURES.find((each) => each === facts.architecture);
  if (!hasSystemd || architecture === undefined) {
    const lack = !hasSystemd
      ? "without systemd"
      : facts.architecture
        ? `on ${facts.architecture}`
        : "without apt";
    return err(
      `cannot install on ${system} ${lack}. Use Debian or Ubuntu on amd64 or arm64, or install Docker and Skein ${BY_HAND}`,
    );
  }
  const newest = newestPackage(source, architecture);
  if (newest) return ok(newest);
  return err(
    `${source.path} has no skein_*_${architecture}.deb. Name the packages' directory with --from. Without that flag and SKEIN_PACKAGES, the command from npm writes the package itself (docs/reference/install.md)`,
  );
}

/** Of equal versions, this program's own wins: a file may be an earlier build of a modified checkout. */
function newestPackage(
  { path, files, ownVersion }: PackageSource,
  architecture: Architecture,
): DebianPackage | undefined {
  const found = files.flatMap((name) => {
    const [, version = "", itsArchitecture] = PACKAGE_NAME.exec(name) ?? [];
    return itsArchitecture === architecture ? { path: `${path}/${name}`, version } : [];
  });
  const own = ownVersion === undefined ? [] : [{ path: undefined, version: ownVersion }];
  const newest = [...found, ...own].sort((a, b) => compareNames(a.version, b.version)).at(-1);
  return newest && { ...newest, architecture };
}

/** Returns the package that a new node needs, or undefined if its installation can stay. */
export function packageToAdd(
  facts: HostFacts,
  source: PackageSource,
): Result<DebianPackage | undefined, string> {
  const found = packageFor(facts, source);
  if (facts.hasSkein && facts.packageVersion === "")
    return facts.hasDocker ? ok(undefined) : err(`Docker is missing: install it ${BY_HAND}`);
  if (!facts.isPackageComplete || !facts.hasDocker) return found;
  const isNewer = found.ok && compareNames(found.value.version, facts.packageVersion) > 0;
  return isNewer ? found : ok(undefined);
}

/** Returns the package that upgrades the host, or undefined if the host runs it. */
export function packageToUpgrade(
  facts: HostFacts,
  source: PackageSource,
): Result<DebianPackage | undefined, string> {
  if (facts.packageVersion === "") {
    const versions = ARCHITECTURES.flatMap((each) => newestPackage(source, each)?.version ?? []);
    return runsVersion(facts, versions.sort(compareNames).at(-1) ?? "")
      ? ok(undefined)
      : err(
          "Skein is not from the Debian package: upgrade it by hand (docs/reference/hosts.md#upgrade-by-hand)",
        );
  }
  const found = packageFor(facts, source);
  if (!found.ok) return found;
  const { version, path } = found.value;
  // `node add` installs without restic if it cannot download that.
  const isComplete = facts.isPackageComplete && (facts.hasRestic || path !== undefined);
  // Without git, the time is that of the build, and two machines give the same sources different ones.
  if (isComplete && runsVersion(facts, version)) return ok(undefined);
  if (compareNames(version, facts.packageVersion) < 0) {
    return err(
      `${packageText(found.value)} is older than the installed ${facts.packageVersion}. To downgrade, see docs/reference/releases.md#downgrading`,
    );
  }
  return found;
}

export function runsVersion({ commit, packageVersion }: HostFacts, version: string): boolean {
  // Up to 0.4.0, every build without git has this commit.
  if (commit === "unknown") return packageVersion === version;
  return commit !== "" && version.endsWith(`.${commitPart(commit)}`);
}

/** A package's version has "." for the "-" of a modified checkout. */
function commitPart(commit: string): string {
  return commit.replace(/[^a-z\d]/gi, ".");
}
