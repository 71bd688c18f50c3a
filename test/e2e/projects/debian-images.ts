import { createHash } from "node:crypto";
import { cp, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { APP_RECIPES } from "../apps/images.ts";
import { aptGet } from "../rig/apt.ts";
import { cached } from "../rig/cache.ts";
import { createPrefix } from "../rig/conda.ts";
import { imageArchive } from "../rig/engine-image.ts";
import type { Host } from "../rig/host.ts";
import { downloadDebianPackages } from "../rig/newer-engine.ts";
import { run } from "../rig/shell.ts";

export interface Recipe {
  readonly packages: readonly string[];
  /** Shell patterns of the packages' files to copy. Their shared libraries are added. */
  readonly files: string;
  /** Fields of the image's configuration. */
  readonly config: object;
  /** The packages are conda-forge's, and their files are below usr. */
  readonly isConda?: boolean;
  /** The folder in `EXTRAS`. Default: the image's name. */
  readonly extras?: string;
  /** Packages from another source. Only npm adds their dependencies. */
  readonly application?:
    | { readonly conda: string }
    | { readonly npm: string }
    | { readonly debian: string; readonly release: string };
}

const POSTGRES_FILES =
  "usr/lib/postgresql/*/bin/postgres usr/lib/postgresql/*/bin/initdb usr/lib/postgresql/*/bin/p[gs]* " +
  "usr/lib/postgresql/*/lib/plpgsql.so usr/lib/postgresql/*/lib/dict_snowball.so usr/share/postgresql";
const MARIADB_FILES =
  "usr/sbin/mariadbd usr/bin/mariadb usr/bin/mariadb-install-db usr/bin/my_print_defaults usr/share/m[ya][sr]*";
const PHP_FILES =
  "usr/sbin/php-fpm* usr/lib/php/*/mysqlnd.so usr/lib/php/*/mysqli.so usr/share/zoneinfo/Etc usr/share/zoneinfo/UTC";
const PYTHON_FILES = "usr/bin/python3* usr/lib/python3*";

/** A Debian release has only one major version. `volume` and `data` are the official image's paths. */
function postgresOf(version: string, volume: string, data: string): Recipe {
  return {
    packages: [`postgresql=${version}`],
    isConda: true,
    extras: "postgres-major",
    files:
      "usr/bin/postgres usr/bin/initdb usr/bin/psql usr/bin/pg_* usr/bin/vacuumdb usr/lib/plpgsql.so usr/lib/dict_snowball.so " +
      "usr/share/*.* usr/share/extension/plpgsql* usr/share/tsearch_data usr/share/timezonesets usr/share/zoneinfo/UTC",
    config: {
      Cmd: ["sh", "/entrypoint.sh"],
      Env: ["PATH=/usr/bin:/bin", `PGDATA=${data}`],
      Volumes: { [volume]: {} },
      StopSignal: "SIGINT",
    },
  };
}

/** Small images that behave like the official ones. Each has more files in `EXTRAS`. */
const RECIPES = {
  nginx: {
    packages: ["nginx"],
    files: "usr/sbin/nginx etc/nginx/mime.types etc/nginx/fastcgi_params",
    config: { Cmd: ["nginx", "-g", "daemon off;"], StopSignal: "SIGQUIT" },
  },
  redis: {
    packages: ["redis-server"],
    files: "usr/bin/redis-server usr/bin/redis-check-rdb usr/bin/redis-cli",
    config: {
      Cmd: ["redis-server", "/etc/redis.conf"],
      Volumes: { "/data": {} },
      WorkingDir: "/data",
    },
  },
  postgres: {
    packages: ["postgresql"],
    files: POSTGRES_FILES,
    config: {
      Cmd: ["sh", "/entrypoint.sh"],
      Volumes: { "/var/lib/postgresql/data": {} },
      StopSignal: "SIGINT",
    },
  },
  postgres17: postgresOf("17.10", "/var/lib/postgresql/data", "/var/lib/postgresql/data"),
  postgres18: postgresOf("18.6", "/var/lib/postgresql", "/var/lib/postgresql/18/docker"),
  mariadb: {
    packages: ["mariadb-server"],
    files: MARIADB_FILES,
    config: { Cmd: ["sh", "/entrypoint.sh"], Volumes: { "/var/lib/mysql": {} } },
  },
  php: {
    packages: ["php-fpm", "php-mysql"],
    files: PHP_FILES,
    config: { Cmd: ["sh", "/entrypoint.sh"], StopSignal: "SIGQUIT" },
  },
  wordpress: {
    packages: ["php-fpm", "php-mysql", "nginx", "wordpress", "wordpress-theme-twentytwentyone"],
    files: `${PHP_FILES} usr/lib/php/*/ctype.so usr/share/wordpress`,
    config: { Cmd: ["sh", "/entrypoint.sh"], StopSignal: "SIGQUIT" },
  },
  "wordpress-apache": {
    packages: [
      "apache2",
      "libapache2-mod-php",
      "php-mysql",
      "wordpress",
      "wordpress-theme-twentytwentyone",
    ],
    files:
      "usr/sbin/apache2 usr/lib/apache2/modules/libphp* usr/lib/apache2/modules/mod_mpm_prefork.so " +
      "usr/lib/apache2/modules/mod_authz_core.so usr/lib/apache2/modules/mod_dir.so usr/lib/php/*/mysql*.so " +
      "usr/lib/php/*/ctype.so usr/lib/php/*/opcache.so usr/share/zoneinfo/Etc usr/share/zoneinfo/UTC usr/share/wordpress",
    config: { Cmd: ["apache2", "-DFOREGROUND", "-f", "/etc/apache2.conf"], StopSignal: "SIGWINCH" },
  },
  "python-sql": {
    packages: ["python3", "python3-psycopg2", "python3-pymysql"],
    files: PYTHON_FILES,
    config: { Cmd: ["python3"] },
  },
  python: {
    packages: ["python3", "python3-psycopg2", "python3-redis"],
    files: PYTHON_FILES,
    config: { Cmd: ["python3"] },
  },
  django: {
    packages: ["python3", "python3-django"],
    files: `${PYTHON_FILES} usr/share/zoneinfo`,
    config: { Cmd: ["python3", "/shop.py", "runserver", "--noreload", "0.0.0.0:8000"] },
  },
  etcd: {
    packages: ["etcd-server", "etcd-client"],
    files: "usr/bin/etcd usr/bin/etcdctl",
    config: { Cmd: ["etcd"] },
  },
  rabbitmq: {
    packages: ["rabbitmq-server"],
    files: "usr/lib/erlang usr/lib/rabbitmq",
    config: { Cmd: ["rabbitmq-server"], User: "rabbitmq", Volumes: { "/var/lib/rabbitmq": {} } },
  },
  galera: {
    packages: ["mariadb-server", "galera-4", "bash", "grep"],
    // The programs after the library copy a donor's files to a new member.
    files: `${MARIADB_FILES} usr/lib/libgalera_smm.so usr/bin/wsrep_sst_* usr/bin/rsync usr/bin/bash usr/bin/grep usr/bin/ps usr/bin/ss`,
    config: { Cmd: ["mariadbd"], User: "mysql", Volumes: { "/var/lib/mysql": {} } },
  },
  patroni: {
    packages: ["postgresql", "python3-etcd", "patroni", "etcd-server", "etcd-client"],
    files: `${POSTGRES_FILES} usr/lib/postgresql/*/lib/libpqwalreceiver.so ${PYTHON_FILES} usr/bin/patroni* usr/bin/etcd usr/bin/etcdctl`,
    config: { Cmd: ["postgres"], Volumes: { "/var/lib/postgresql": {} } },
  },
  bind: {
    packages: ["bind9", "bind9-dnsutils"],
    files: "usr/sbin/named usr/sbin/tsig-keygen usr/bin/nsupdate usr/bin/dig",
    config: { Cmd: ["sh"] },
  },
  unbound: {
    packages: ["unbound"],
    files: "usr/sbin/unbound",
    config: { Cmd: ["unbound", "-d", "-c", "/etc/unbound.conf"] },
  },
  rclone: {
    packages: ["rclone", "fuse3"],
    files: "usr/bin/rclone usr/bin/fusermount*",
    config: { Entrypoint: ["rclone"] },
  },
  keepalived: {
    packages: ["keepalived", "curl", "iproute2"],
    files: "usr/sbin/keepalived usr/bin/curl usr/bin/ip",
    config: { Cmd: ["sh"] },
  },
  cloudflare: {
    packages: ["curl", "jq"],
    files: "usr/bin/curl usr/bin/jq",
    extras: "keepalived",
    config: { Cmd: ["sh"] },
  },
  ...APP_RECIPES,
} satisfies Record<string, Recipe>;

export type ImageName = keyof typeof RECIPES;

/** Has a folder per image, which is copied to the image's root. Its `setup.sh` runs there once. */
const EXTRAS = resolve("test/fixtures/project-images");
/** Large dependencies that the copied programs do not load. */
const UNUSED = /llvm|libz3|perl|galera|locales|systemd$/;

const UNPACK_DEBIAN = `umask 022
mkdir packages root
for each in *.deb; do dpkg --extract "$each" packages; done
[ ! -d packages/bin ] || cp -a --remove-destination packages/bin packages/usr
`;
/** The link puts the libraries where Debian has them. */
const UNPACK_CONDA = `umask 022
mkdir packages root
mv prefix packages/usr
ln -s . packages/usr/lib/conda-linux-gnu
`;

/** Turns busybox.tar, the unpacked packages in the working directory and the extras in $1 into image.tar. */
const BUILD_SCRIPT = `tar -xf busybox.tar -C root
(cd packages && cp -a --parents $2 ../root)
cp -r "$1"/. root
mkdir -p root/lib root/dev
export LD_LIBRARY_PATH=$(echo $PWD/packages/lib/*-linux-* $PWD/packages/usr/lib/*-linux-* | tr ' ' :)
find root/usr -type f \\( -perm -u+x -o -name '*.so' \\) | xargs ldd > libraries 2>/dev/null || true
unset LD_LIBRARY_PATH
awk '$2 == "=>" && $3 ~ /^\\// { print $3 }' libraries | sort -u | xargs -I{} cp -L {} root/lib
awk '/^\\t\\// { print $1 }' libraries | sort -u | xargs cp -L --parents -t root
chroot root sh -e /setup.sh
rm root/setup.sh
tar -cf layer.tar -C root .
sed -i "s/LAYER/$(sha256sum layer.tar | cut -c-64)/; s/ARCH/$(dpkg --print-architecture)/" config.json
tar -cf image.tar manifest.json config.json layer.tar`;

/** Loads the images into the engines. Each is built once from packages, and cached. */
export async function importImages(
  hosts: readonly Host[],
  names: readonly ImageName[],
): Promise<void> {
  for (const name of names) {
    const archive = await archiveOf(name);
    await Promise.all(
      hosts.map(async (host) => {
        const isPresent = (await host.docker("images", "--quiet", tagOf(name))) !== "";
        if (!isPresent) await host.docker("load", "--input", archive);
      }),
    );
  }
}

export function tagOf(name: ImageName): string {
  return `rig.invalid/${name}:debian`;
}

/** Returns the path of an archive for `docker load`. */
export async function archiveOf(name: ImageName): Promise<string> {
  const extras = await run(["sh", "-c", "find . -type f | sort | xargs tail -v -n +1"], {
    cwd: extrasOf(name),
  });
  const inputs = JSON.stringify([tagOf(name), RECIPES[name], scriptOf(name), extras]);
  const digest = createHash("sha256").update(inputs).digest("hex").slice(0, 12);
  return cached(`project-${name}-${digest}.tar`, (cwd) => build(name, cwd));
}

function extrasOf(name: ImageName): string {
  const { extras = name }: Recipe = RECIPES[name];
  return join(EXTRAS, extras);
}

function scriptOf(name: ImageName): string {
  const { isConda, application }: Recipe = RECIPES[name];
  const addition = application ? "cp -a application/usr/. packages/usr\n" : "";
  return (isConda ? UNPACK_CONDA : UNPACK_DEBIAN) + addition + BUILD_SCRIPT;
}

/** Unpacks the packages instead of installing them, which would start their servers. */
async function build(name: ImageName, cwd: string): Promise<string> {
  const { packages, files, config, isConda, application }: Recipe = RECIPES[name];
  if (application) await fetchApplication(application, join(cwd, "application"));
  if (isConda) await createPrefix(cwd, ["--relocate-prefix", "/usr", ...packages]);
  else await aptGet(["download", ...(await withDependencies(packages))], cwd);
  await writeFile(join(cwd, "busybox.tar"), await imageArchive());
  const manifest = [{ Config: "config.json", RepoTags: [tagOf(name)], Layers: ["layer.tar"] }];
  await writeFile(join(cwd, "manifest.json"), JSON.stringify(manifest));
  const image = {
    architecture: "ARCH",
    os: "linux",
    config: { Env: ["PATH=/usr/sbin:/usr/bin:/bin"], ...config },
    rootfs: { type: "layers", diff_ids: ["sha256:LAYER"] },
    history: [{ created_by: "Debian's packages" }],
  };
  await writeFile(join(cwd, "config.json"), JSON.stringify(image));
  const script = ["sh", "-ec", scriptOf(name), "image", extrasOf(name), files];
  await run(script, { cwd, timeoutMs: 600_000 });
  return "image.tar";
}

/** Unpacks the package below `root`/usr. */
async function fetchApplication(
  source: NonNullable<Recipe["application"]>,
  root: string,
): Promise<void> {
  const usr = join(root, "usr");
  if ("debian" in source)
    await downloadDebianPackages(source.release, source.debian.split(" "), root);
  else if ("conda" in source)
    await cp(await createPrefix(root, ["--no-deps", source.conda]), usr, { recursive: true });
  else {
    const options = ["--global", "--ignore-scripts", "--omit=optional", "--prefix", usr];
    await run(["npm", "install", ...options, source.npm], { timeoutMs: 600_000 });
  }
}

/** Lists what apt would install on an empty system. */
async function withDependencies(packages: readonly string[]): Promise<readonly string[]> {
  const install = ["install", "--simulate", "--no-install-recommends", ...packages];
  const options = ["-o", "Dir::State::status=/dev/null", "-o", "Dir::Cache::pkgcache="];
  await aptGet([...options, ...install]); // Fetches the package lists if they are missing.
  const plan = await run(["apt-get", ...options, ...install], { env: { LC_ALL: "C" } });
  const names = Array.from(plan.matchAll(/^Inst (\S+)/gm), ([, each = ""]) => each);
  return names.filter((each) => packages.includes(each) || !UNUSED.test(each));
}
