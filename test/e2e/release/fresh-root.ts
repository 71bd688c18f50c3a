import { existsSync, readFileSync, realpathSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { Host } from "../rig/host.ts";
import { Rig } from "../rig/rig.ts";
import { run, until } from "../rig/shell.ts";

/** Covers a build from source on a slow machine. */
export const BUILD_TIMEOUT = { timeoutMs: 1_200_000 };

const CLEAN_ENVIRONMENT = [
  "env",
  "-i",
  "HOME=/root",
  "PATH=/usr/local/bin:/usr/sbin:/usr/bin",
  "DEBIAN_FRONTEND=noninteractive",
  // Even with --offline, npm would ask its registry for a newer npm.
  "npm_config_update_notifier=false",
];
const CERTIFICATES = "/etc/ssl/certs/ca-certificates.crt";

/** A disposable Debian root file system with a Docker Engine, without Node.js and this checkout. */
export class FreshRoot {
  readonly host: Host;
  readonly #rig: Rig;

  private constructor(rig: Rig) {
    const { record } = rig.host(1);
    if (record.engineAnchorPid === undefined)
      throw new Error("The host has no root file system of its own");
    this.#rig = rig;
    this.host = new Host({ ...record, anchorPid: record.engineAnchorPid });
  }

  static async up(): Promise<FreshRoot> {
    return new FreshRoot(await Rig.up({ hosts: [{ engine: "newer" }] }));
  }

  /** Runs a shell script in /root, without access to any package registry. */
  sh(script: string): Promise<string> {
    return this.host.exec([...CLEAN_ENVIRONMENT, "sh", "-ec", script], {
      cwd: "/root",
      ...BUILD_TIMEOUT,
    });
  }

  /** Like `sh`, but on this machine's network, so that apt and npm can download. */
  async online(script: string): Promise<string> {
    for (const file of ["/etc/resolv.conf", "/etc/hosts", CERTIFICATES]) {
      await writeFile(this.#outside(file), await readFile(file));
    }
    const registry = await run(["npm", "config", "get", "registry"]);
    const enter = ["nsenter", "--target", String(this.host.record.anchorPid), "--mount"];
    const variables = [`NODE_EXTRA_CA_CERTS=${CERTIFICATES}`, `npm_config_registry=${registry}`];
    try {
      return await run(
        [...enter, ...CLEAN_ENVIRONMENT, ...variables, "sh", "-ec", `cd; ${script}`],
        BUILD_TIMEOUT,
      );
    } finally {
      await writeFile(this.#outside("/etc/resolv.conf"), "nameserver 127.0.0.1\n");
    }
  }

  async aptInstall(packages: string): Promise<void> {
    await this.online(
      `apt-get -qq update; apt-get -qq install --no-install-recommends ${packages}`,
    );
  }

  async copyIn(source: string, target = `/root/${basename(source)}`): Promise<void> {
    await run(["cp", "-RT", source, this.#outside(target)]);
  }

  /** Copies the Node.js of this test and this machine's npm to /usr/local. */
  async installNode(): Promise<void> {
    const npm = realpathSync(await run(["sh", "-c", "command -v npm"]));
    await this.sh(`cd /usr/local; mkdir -p lib/node_modules
      for name in npm npx; do ln -s ../lib/node_modules/npm/bin/$name-cli.js bin/$name; done`);
    await this.copyIn(process.execPath, "/usr/local/bin/node");
    await this.copyIn(join(npm, "../.."), "/usr/local/lib/node_modules/npm");
  }

  /** Runs a command in the background until the API socket exists. Returns a function that stops it. */
  async startDaemon(command: string): Promise<() => Promise<void>> {
    const script = `exec ${command} >>skeind.log 2>&1`;
    const child = await this.host.spawn([...CLEAN_ENVIRONMENT, "sh", "-c", script], {
      cwd: "/root",
    });
    await until(
      "the API socket exists",
      () => {
        if (child.exitCode !== null)
          throw new Error(readFileSync(this.#outside("/root/skeind.log"), "utf8"));
        return existsSync(this.#outside("/run/skein/skein.sock"));
      },
      { withinMs: 180_000 },
    );
    return async () => {
      child.kill();
      await until("the daemon has exited", () => child.exitCode !== null);
    };
  }

  /** Runs the `ExecStart` line of a unit, since systemd does not run here. */
  async startUnit(path: string): Promise<() => Promise<void>> {
    return this.startDaemon(await this.sh(`sed -n s/^ExecStart=//p ${path}`));
  }

  #outside(path: string): string {
    return `/proc/${this.host.record.anchorPid}/root${path}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#rig.down();
  }
}
