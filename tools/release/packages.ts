import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SKEIN_VERSION } from "../../src/base/version.ts";
import { sourceCommit, sourceTime } from "./commit.ts";
import type { Architecture } from "./node-binary.ts";
import { UNIT_PATH, writePrefixTree } from "./prefix-tree.ts";
import { run, write } from "./run.ts";
import { unpackRestic } from "./restic-binary.ts";

export function buildNpmPackage(): void {
  run(["npm", "pack", "--loglevel=error", "--ignore-scripts", "--pack-destination", "dist"]);
}

/** Builds the archive and the Debian package, which contain the same files. */
export async function buildLinuxPackages(architecture: Architecture): Promise<void> {
  const staging = mkdtempSync(join(tmpdir(), "skein-release-"));
  try {
    const name = `skein-${SKEIN_VERSION}-linux-${architecture}`;
    await writePrefixTree(join(staging, name), architecture);
    await unpackRestic(architecture, join(staging, name, "lib/skein/restic"));
    const normalized = [
      "--sort=name",
      "--owner=0",
      "--group=0",
      `--mtime=${sourceTime().toISOString()}`,
    ];
    run(["tar", "-czf", `dist/${name}.tar.gz`, ...normalized, "-C", staging, name]);

    const root = join(staging, "debian");
    mkdirSync(root);
    renameSync(join(staging, name), join(root, "usr"));
    buildDebianPackage(root, architecture, "dist", "gzip");
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}

/** Packs `root`, whose folder `usr` is a prefix tree. */
export function buildDebianPackage(
  root: string,
  architecture: Architecture,
  output: string,
  compression: "gzip" | "none",
): void {
  mkdirSync(join(root, "etc/skein"), { recursive: true });
  renameSync(
    join(root, "usr/share/zsh/site-functions"),
    join(root, "usr/share/zsh/vendor-completions"),
  );
  // An earlier installation in /usr/local comes first on the PATH.
  const unit = join(root, "usr", UNIT_PATH);
  write(
    unit,
    readFileSync(unit, "utf8").replace(/(\/usr\/bin\/env )?skeind --/g, "/usr/bin/skeind --"),
  );

  // The time makes apt treat a later commit as an upgrade.
  const time = sourceTime().toISOString().replace(/\D/g, "").slice(0, 14);
  const fields = [
    `Version: ${SKEIN_VERSION}+${time}.${sourceCommit().replace(/[^a-z\d]/gi, ".")}`,
    `Architecture: ${architecture === "x64" ? "amd64" : architecture}`,
    `Installed-Size: ${Number.parseInt(run(["du", "-sk", root]), 10)}`,
  ];
  const source = (name: string): string => readFileSync(`deploy/debian/${name}`, "utf8");
  write(join(root, "DEBIAN/control"), `${source("control")}${fields.join("\n")}\n`);
  for (const name of ["postinst", "prerm", "postrm"])
    write(join(root, "DEBIAN", name), source(name));
  const checksums = run(["find", "usr", "-type", "f", "-exec", "md5sum", "{}", "+"], root);
  write(join(root, "DEBIAN/md5sums"), `${checksums}\n`);
  run(["dpkg-deb", "--root-owner-group", `-Z${compression}`, "-z6", "--build", root, output]);
}

/** Builds for the engine's architecture. `NODE_IMAGE` in the environment replaces the base image. */
export function buildImage(): void {
  const tag = `skein:${SKEIN_VERSION}`;
  const args = ["--build-arg", `SKEIN_COMMIT=${sourceCommit()}`, "--build-arg", "NODE_IMAGE"];
  run(["docker", "build", "--quiet", "--file", "deploy/Dockerfile", "--tag", tag, ...args, "."]);
  run(["docker", "save", "--output", `dist/skein-${SKEIN_VERSION}-image.tar`, tag]);
}
