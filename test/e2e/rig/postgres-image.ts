import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { aptGet } from "./apt.ts";
import { cached } from "./cache.ts";
import { imageArchive, importArchive } from "./engine-image.ts";
import type { Host } from "./host.ts";
import { installPackages } from "./prerequisites.ts";
import { run } from "./shell.ts";

/** The test image plus `postgres`, `initdb` and `flock`. The user `postgres` owns /data. */
export const POSTGRES_IMAGE = "rig.invalid/postgres:1";

/** Turns busybox.tar and the package of Postgres $1 in the working directory into image.tar. */
const BUILD_SCRIPT = `umask 022
lib=usr/lib/postgresql/$1
dpkg --extract ./*.deb package
mkdir root
tar -xf busybox.tar -C root
(cd package && cp -r --parents $lib/bin/postgres $lib/bin/initdb $lib/lib/plpgsql.so \\
  $lib/lib/dict_snowball.so usr/share/postgresql ../root)
ln -s /$lib/bin/postgres /$lib/bin/initdb root/bin
cp --remove-destination "$(command -v flock)" root/bin
ldd root/$lib/bin/* root/bin/flock | grep -o '\\s/\\S*' | sort -u | xargs cp -L --parents -t root
mkdir -p root/usr/share/zoneinfo
echo postgres:x:999:999::/data:/bin/sh >> root/etc/passwd
install -d -o 999 -g 999 root/data
tar -cf image.tar -C root .`;

/** Imports Debian's Postgres into the engines. The image is built once and cached. */
export async function importPostgres(hosts: readonly Pick<Host, "socketPath">[]): Promise<void> {
  const archive = await readFile(await cached("postgres.tar", build));
  await Promise.all(
    hosts.map(({ socketPath }) => importArchive(socketPath, POSTGRES_IMAGE, archive)),
  );
}

/** Installs only the libraries. The package itself is unpacked, because it would start a server. */
async function build(cwd: string): Promise<string> {
  // Fetches the package lists if they are missing.
  await aptGet(["install", "--simulate", "--reinstall", "postgresql"]);
  const server = (await dependenciesOf("postgresql")).find((name) => /^postgresql-\d/.test(name));
  if (server === undefined) throw new Error("The package postgresql depends on no server");
  // LLVM is large, and only the optional JIT compiler needs it.
  const libraries = (await dependenciesOf(server)).filter((name) => /^z?lib(?!llvm)/.test(name));
  await installPackages(["--no-upgrade", ...libraries]);
  await aptGet(["download", server], cwd);
  await writeFile(join(cwd, "busybox.tar"), await imageArchive());
  await run(["sh", "-ec", BUILD_SCRIPT, "image", server.replace("postgresql-", "")], { cwd });
  return "image.tar";
}

async function dependenciesOf(name: string): Promise<readonly string[]> {
  const text = await run(["apt-cache", "depends", name], { env: { LC_ALL: "C" } });
  return Array.from(text.matchAll(/^ +Depends: (\S+)$/gm), ([, dependency = ""]) => dependency);
}
