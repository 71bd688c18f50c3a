import type { Recipe } from "../projects/debian-images.ts";

/** The build needs a program that loads libraries, and Go programs may be static. */
const DYNAMIC_PROGRAM = "usr/bin/dash";
const PHP_MODULES =
  "mysqlnd mysqli ctype iconv fileinfo mbstring intl xml dom xmlreader opcache".split(" ");

function gitea(version: string): Recipe {
  return {
    application: { conda: `gitea=${version}` },
    packages: ["git", "bash"],
    extras: "gitea",
    files: "usr/bin/gitea usr/bin/git usr/bin/bash usr/share/git-core",
    config: {
      Cmd: ["sh", "/entrypoint.sh"],
      Env: ["PATH=/usr/bin:/bin", "GITEA_WORK_DIR=/data", "HOME=/data", "USER=git"],
      User: "git",
    },
  };
}

function minio(version: string): Recipe {
  return {
    application: { conda: `minio-server=${version}` },
    packages: ["dash"],
    extras: "minio",
    files: `usr/bin/minio ${DYNAMIC_PROGRAM}`,
    config: { Entrypoint: ["minio"] },
  };
}

function nodeRed(version: string): Recipe {
  return {
    application: { npm: `node-red@${version}` },
    packages: ["nodejs=22"],
    isConda: true,
    extras: "node-red",
    files: "usr/bin/node usr/lib/node_modules/node-red",
    config: {
      Entrypoint: ["node", "/usr/lib/node_modules/node-red/red.js", "--userDir", "/data"],
    },
  };
}

function mediaWiki(release: string): Recipe {
  return {
    application: { debian: "mediawiki mediawiki-classes", release },
    packages: "apache2 libapache2-mod-php php-cli php-mysql php-mbstring php-intl php-xml".split(
      " ",
    ),
    extras: "mediawiki",
    files: [
      "usr/sbin/apache2 usr/bin/php?.* usr/share/mediawiki usr/share/zoneinfo",
      ...["libphp*", "mod_mpm_prefork.so", "mod_authz_core.so", "mod_dir.so"].map(
        (file) => `usr/lib/apache2/modules/${file}`,
      ),
      ...PHP_MODULES.map((name) => `usr/lib/php/*/${name}.so`),
    ].join(" "),
    config: { Cmd: ["apache2", "-DFOREGROUND", "-f", "/etc/apache2.conf"], StopSignal: "SIGWINCH" },
  };
}

function gunicorn(release: string): Recipe {
  return {
    application: { debian: "python3-gunicorn", release },
    packages: ["python3", "python3-redis", "python3-packaging", "python3-pkg-resources"],
    extras: "gunicorn",
    files: "usr/bin/python3* usr/lib/python3*",
    // With --preload, the port stays closed until the application has loaded.
    config: { Cmd: ["python3", "-m", "gunicorn", "--preload", "--bind", ":8000", "notes:app"] },
  };
}

function prometheus(release: string): Recipe {
  return {
    application: { debian: "prometheus", release },
    packages: ["dash"],
    extras: "prometheus",
    files: `usr/bin/prometheus usr/share/prometheus ${DYNAMIC_PROGRAM}`,
    config: { Entrypoint: ["prometheus"] },
  };
}

/** Two versions of each application. */
export const APP_RECIPES = {
  "gitea-old": gitea("1.25.4"),
  "gitea-new": gitea("1.25.5"),
  "minio-old": minio("2024.12.18.13.15.44"),
  "minio-new": minio("2025.01.20.14.49.07"),
  "prometheus-old": prometheus("bookworm"),
  "prometheus-new": prometheus("trixie"),
  "node-red-old": nodeRed("4.1.18"),
  "node-red-new": nodeRed("5.0.7"),
  "mediawiki-old": mediaWiki("bookworm"),
  "mediawiki-new": mediaWiki("trixie"),
  "gunicorn-old": gunicorn("bookworm"),
  "gunicorn-new": gunicorn("trixie"),
} satisfies Record<string, Recipe>;
