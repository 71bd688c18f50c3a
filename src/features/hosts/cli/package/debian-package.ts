import { createHash } from "node:crypto";
import { must } from "../../../../base/assert.ts";
import type { Architecture } from "../../core/packages.ts";
import { ar, below, sizeOf, tarGz, type ArchiveOptions, type Files } from "./archives.ts";
import { UNIT_PATH, configurationFiles, controlFiles, type BuildRecord } from "./installation.ts";

/** Returns the Debian package that installs `prefix` as `/usr`. Source: deb(5). */
export async function debianPackage(
  { version, timeMs }: BuildRecord,
  architecture: Architecture,
  prefix: Files,
  options: Omit<ArchiveOptions, "timeMs">,
): Promise<Buffer> {
  const files = below("usr", adaptToDebian(prefix));
  const fields = [
    `Version: ${version}\n`,
    `Architecture: ${architecture}\n`,
    `Installed-Size: ${Math.ceil(sizeOf(files) / 1024)}\n`,
  ];
  const checksums = [...files].map(
    ([path, bytes]) => `${createHash("md5").update(bytes).digest("hex")}  ${path}\n`,
  );
  const control = new Map(controlFiles());
  control.set("control", Buffer.from([String(control.get("control")), ...fields].join("")));
  control.set("md5sums", Buffer.from(checksums.join("")));
  const configuration = configurationFiles();
  control.set(
    "conffiles",
    Buffer.from([...configuration.keys()].map((path) => `/${path}\n`).join("")),
  );
  const data = new Map([...files, ...configuration, ["etc/skein/", Buffer.alloc(0)]]);
  const members = new Map([
    ["debian-binary", Buffer.from("2.0\n")],
    ["control.tar.gz", await tarGz(below(".", control), { timeMs })],
    ["data.tar.gz", await tarGz(below(".", data), { ...options, timeMs })],
  ]);
  return ar(members, timeMs);
}

function adaptToDebian(prefix: Files): Files {
  const files = new Map(
    [...prefix].map(([path, bytes]) => [
      path.replace("share/zsh/site-functions/", "share/zsh/vendor-completions/"),
      bytes,
    ]),
  );
  // An earlier installation in /usr/local comes first on the PATH.
  const unit = String(must(files.get(UNIT_PATH), "the prefix has the unit"));
  const pinned = unit.replace(/(\/usr\/bin\/env )?skeind --/g, "/usr/bin/skeind --");
  return files.set(UNIT_PATH, Buffer.from(pinned));
}
