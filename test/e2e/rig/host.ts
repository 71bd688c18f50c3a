import { spawn, type ChildProcess, type StdioOptions } from "node:child_process";
import { once } from "node:events";
import { openSync, closeSync } from "node:fs";
import { cp, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { get, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { answersPing, importImage } from "./engine-image.ts";
import { NETWORK } from "./network.ts";
import { groupOf, joinableDirectory, killAll, startTimeOf } from "./processes.ts";
import { attempt, environment, run, until, type Outcome, type RunOptions } from "./shell.ts";

/** The data that another process needs to attach to a host. */
export interface HostRecord {
  readonly slot: number;
  readonly name: string;
  readonly address: string;
  readonly directory: string;
  /** The process that keeps the host's namespaces alive. */
  readonly anchorPid: number;
  /** Set when the engine has a root file system of its own. */
  readonly tree?: string | undefined;
  /** The process that keeps the mount namespace of `tree` alive. */
  readonly engineAnchorPid?: number;
}

/**
 * Sets up a host's namespaces, then sleeps to keep them alive. Arguments: the host's directory,
 * name and cgroup, and optionally a root file system for its engine.
 *
 * - The engine needs a fresh sysfs to configure bridges in this network namespace. The cgroup
 *   mounts are carried over into it.
 * - /run is private, so sockets and pid files have their usual paths.
 * - DNS lookups fail immediately instead of timing out after ten seconds.
 */
const SETUP_SCRIPT = `set -e
directory=$1 name=$2 group=$3 tree=$4 root=
echo $$ > "$group/cgroup.procs"
hostname "$name"
ip link set lo up
mount --rbind /sys/fs/cgroup "$directory/cgroup"
if [ -n "$tree" ]; then
  root=$directory/root
  mount -t tmpfs tmpfs "$directory/layer"
  mkdir "$directory/layer/upper" "$directory/layer/work"
  mount -t overlay -o "lowerdir=$tree,upperdir=$directory/layer/upper,workdir=$directory/layer/work" overlay "$root"
  mount -t proc proc "$root/proc"
  mount --rbind /dev "$root/dev"
  mkdir -p "$root$directory"
  mount --bind "$directory" "$root$directory"
fi
mount -t sysfs sysfs "$root/sys"
mount --rbind "$directory/cgroup" "$root/sys/fs/cgroup"
umount -l "$directory/cgroup"
mount -t tmpfs tmpfs "$root/run"
echo "nameserver 127.0.0.1" > "$directory/resolv.conf"
mount --bind "$directory/resolv.conf" "$root/etc/resolv.conf"
if [ -n "$tree" ]; then
  cd "$root"
  mkdir -p old
  pivot_root . old
  umount -l /old
fi
echo ready
exec sleep infinity >&-`;

/**
 * Enters a cgroup and a directory, then execs the remaining arguments. A host reaches no proxy, and
 * its private /run or root file system lacks the directories where containerd would put its files.
 */
const ENTER_SCRIPT = `echo $$ > "$1/cgroup.procs"; cd "$2"; shift 2
unset http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY XDG_RUNTIME_DIR TMPDIR
exec "$@"`;

/** A rig host: a set of namespaces with an address on the rig's network and a Docker Engine. */
export class Host {
  readonly record: HostRecord;
  readonly name: string;
  /** IPv4 address, reachable from all hosts and from this machine. */
  readonly address: string;
  /** Path of the engine's socket on this machine. Inside the host, /run/docker.sock works too. */
  readonly socketPath: string;
  /** Directory for this host's files. The path is the same inside and outside the host. */
  readonly directory: string;

  constructor(record: HostRecord) {
    this.record = record;
    this.name = record.name;
    this.address = record.address;
    this.directory = record.directory;
    this.socketPath = join(record.directory, "docker.sock");
  }

  static async create(spec: Omit<HostRecord, "anchorPid">): Promise<Host> {
    const { slot, name, directory, tree = "" } = spec;
    for (const part of ["cgroup", "root", "layer", "data", "docker-config"]) {
      await mkdir(join(directory, part), { recursive: true });
    }
    const group = await joinableDirectory(groupOf(slot, name, "daemon"));
    const setup = ["sh", "-c", SETUP_SCRIPT, "host", directory, name, group];
    const anchorPid = await startAnchor(name, ["unshare", "--mount", "--uts", "--net", ...setup]);
    if (tree === "") return new Host({ ...spec, anchorPid });
    // The engine's root file system contains neither Node.js nor the project, so only the engine uses it.
    const enter = ["nsenter", "--target", String(anchorPid), "--net", "--uts"];
    const engineAnchorPid = await startAnchor(name, [
      ...enter,
      "unshare",
      "--mount",
      ...setup,
      tree,
    ]);
    const host = new Host({ ...spec, anchorPid, engineAnchorPid });
    await host.exec(["ln", "-s", host.socketPath, "/run/docker.sock"]);
    return host;
  }

  /** The command line that runs `command` inside this host, from this machine. */
  async inside(
    command: readonly string[],
    { cwd }: { cwd?: string | undefined } = {},
  ): Promise<string[]> {
    const { anchorPid, slot, name } = this.record;
    const group = await joinableDirectory(groupOf(slot, name, "daemon"));
    const enter = ["nsenter", "--target", String(anchorPid), "--net", "--uts", "--mount"];
    return [...enter, "sh", "-c", ENTER_SCRIPT, "inside", group, cwd ?? process.cwd(), ...command];
  }

  /** Runs a program inside this host and returns its output. Throws if it fails. */
  async exec(command: readonly string[], options: RunOptions = {}): Promise<string> {
    return run(await this.inside(command, options), options);
  }

  /** Like `exec`, but returns the exit code instead of throwing. */
  async attempt(command: readonly string[], options: RunOptions = {}): Promise<Outcome> {
    return attempt(await this.inside(command, options), options);
  }

  /**
   * Starts a program inside this host. The wrappers exec, so the child's pid is the program's pid.
   */
  async spawn(
    command: readonly string[],
    {
      stdio = "ignore",
      env = {},
      cwd,
    }: { stdio?: StdioOptions; env?: Record<string, string>; cwd?: string } = {},
  ): Promise<ChildProcess> {
    const [program = "", ...args] = await this.inside(command, { cwd });
    const child = spawn(program, args, { stdio, env: environment(env), detached: true });
    await once(child, "spawn");
    return child;
  }

  /** Runs the docker CLI against this host's engine and returns its output. */
  async docker(...args: readonly string[]): Promise<string> {
    return run(["docker", "--host", `unix://${this.socketPath}`, ...args], {
      env: this.#cliEnvironment,
    });
  }

  /** Like `docker`, but returns the exit code instead of throwing. */
  async attemptDocker(...args: readonly string[]): Promise<Outcome> {
    return attempt(["docker", "--host", `unix://${this.socketPath}`, ...args], {
      env: this.#cliEnvironment,
    });
  }

  /** Like `docker ps --quiet --filter`, but cheap enough for polling. */
  async containerIds(filters: Readonly<Record<string, readonly string[]>>): Promise<string[]> {
    const path = `/containers/json?filters=${encodeURIComponent(JSON.stringify(filters))}`;
    return (await this.getJson<{ Id: string }[]>(path)).map(({ Id: id }) => id);
  }

  /** Sends a GET to the engine. */
  async getJson<T>(path: string): Promise<T> {
    const request = get({ socketPath: this.socketPath, path, agent: false });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    const body = await json(response);
    if (response.statusCode !== 200) throw new Error(`${this.name}: ${JSON.stringify(body)}`);
    return body as T;
  }

  get #cliEnvironment(): Record<string, string> {
    return { DOCKER_CONFIG: join(this.directory, "docker-config") };
  }

  /** Starts the engine, waits until it responds, and imports the test image if necessary. */
  async startEngine(
    extraTags: readonly string[] = [],
    flags: readonly string[] = [],
  ): Promise<void> {
    const { slot, name } = this.record;
    const group = await joinableDirectory(groupOf(slot, name, "daemon"));
    await this.#removeStalePidFiles();
    const logFile = openSync(join(this.directory, "engine.log"), "a");
    const engine = [
      "dockerd",
      ...["--data-root", join(this.directory, "data")],
      ...["--pidfile", this.#pidFile],
      ...["--host", `unix://${this.socketPath}`, "--host", "unix:///run/docker.sock"],
      ...["--cgroup-parent", groupOf(slot, name, "containers")],
      ...["--exec-opt", "native.cgroupdriver=cgroupfs"],
      ...["--insecure-registry", NETWORK],
      ...flags,
    ];
    const enter = ["--target", String(this.#engineAnchorPid), "--net", "--uts", "--mount"];
    const child = spawn(
      "nsenter",
      [...enter, "sh", "-c", ENTER_SCRIPT, "engine", group, "/", ...engine],
      {
        stdio: ["ignore", logFile, logFile],
        env: environment(),
        detached: true,
      },
    );
    closeSync(logFile);
    let exited = false;
    child.once("exit", () => (exited = true));
    child.unref();
    await until(`the engine of ${name} answers (see ${this.directory}/engine.log)`, async () => {
      if (exited) throw new Error(`The engine of ${name} ended: ${await this.#engineLogTail()}`);
      return this.isEngineUp();
    });
    if ((await this.docker("image", "ls", "--quiet")) === "")
      await importImage(this.socketPath, extraTags);
  }

  /** Makes a path of this machine available for bind mounts, if the engine has its own root. */
  async copyToEngine(path: string): Promise<void> {
    if (this.record.tree === undefined) return;
    await cp(path, `/proc/${this.#engineAnchorPid}/root${path}`, { recursive: true });
  }

  async isEngineUp(): Promise<boolean> {
    return answersPing(this.socketPath);
  }

  /** Restarts the engine with `userns-remap`. It needs its own root file system, whose /etc this changes. */
  async startRemappedEngine(rootId: number): Promise<void> {
    if (this.record.tree === undefined) throw new Error(`${this.name} uses this machine's /etc`);
    await this.stopEngine();
    for (const file of ["subuid", "subgid"])
      await writeFile(
        `/proc/${this.#engineAnchorPid}/root/etc/${file}`,
        `daemon:${rootId}:65536\n`,
      );
    await this.startEngine([], ["--userns-remap", "daemon"]);
  }

  /** Returns the path on this machine of a file that only the engine sees, such as one in /run. */
  enginePath(path: string): string {
    return `/proc/${this.#engineAnchorPid}/root${path}`;
  }

  /** Stops the engine gracefully, which also stops its containers. */
  async stopEngine(): Promise<void> {
    await this.#endEngine("SIGTERM");
  }

  /** Kills the engine. Its containers keep running. */
  async killEngine(): Promise<void> {
    await this.#endEngine("SIGKILL");
  }

  /** The engine's process id, while it runs. */
  enginePid(): Promise<number | undefined> {
    return livePidIn(this.#pidFile);
  }

  /** Freezes the engine. The kernel still accepts connections, but they get no response. */
  async pauseEngine(): Promise<void> {
    await this.#signalEngine("SIGSTOP");
  }

  async resumeEngine(): Promise<void> {
    await this.#signalEngine("SIGCONT");
  }

  /**
   * Simulates a power cut: kills all processes on this host and keeps its files. Use `startEngine`
   * to reboot.
   */
  async crash(): Promise<void> {
    const { slot, name, anchorPid } = this.record;
    await killAll({ slot, host: name }, { except: [anchorPid, this.#engineAnchorPid] });
    const resetScript =
      "umount -R -l /run && mount -t tmpfs tmpfs /run; ip -o link show type bridge | cut -d: -f2 | xargs -r -n1 ip link del";
    await run([
      "nsenter",
      "--target",
      String(this.#engineAnchorPid),
      "--net",
      "--mount",
      "sh",
      "-c",
      resetScript,
    ]);
    await rm(this.socketPath, { force: true });
  }

  async #endEngine(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    const pid = await this.enginePid();
    if (pid === undefined) return;
    process.kill(pid, signal);
    await until(`the engine of ${this.name} has ended`, () => startTimeOf(pid) === undefined);
  }

  /**
   * Removes the pid files of a killed engine. The next engine would treat them as valid while any
   * process, even a zombie, has that pid.
   */
  async #removeStalePidFiles(): Promise<void> {
    const containerd = this.enginePath("/run/docker/containerd/containerd.pid");
    for (const file of [this.#pidFile, containerd]) {
      await until(
        `the process in ${file} has ended`,
        async () => (await livePidIn(file)) === undefined,
      );
      await rm(file, { force: true });
    }
  }

  async #signalEngine(signal: NodeJS.Signals): Promise<void> {
    const pid = await this.enginePid();
    if (pid === undefined) throw new Error(`The engine of ${this.name} does not run`);
    process.kill(pid, signal);
  }

  async #engineLogTail(): Promise<string> {
    const log = await readFile(join(this.directory, "engine.log"), "utf8");
    return log.trimEnd().split("\n").slice(-3).join("\n");
  }

  get #engineAnchorPid(): number {
    return this.record.engineAnchorPid ?? this.record.anchorPid;
  }

  get #pidFile(): string {
    return join(this.directory, "docker.pid");
  }
}

/** Runs a command that ends in `SETUP_SCRIPT`, and returns its pid once the setup is done. */
async function startAnchor(
  name: string,
  [program = "", ...args]: readonly string[],
): Promise<number> {
  const child = spawn(program, args, {
    detached: true,
    stdio: ["ignore", "pipe", "pipe"],
    env: environment(),
  });
  let stderr = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
  const ready = await Promise.race([
    once(child.stdout, "data").then(() => true),
    once(child, "exit").then(() => false),
  ]);
  if (!ready) throw new Error(`Cannot make host ${name}: ${stderr}`);
  child.stdout.destroy();
  child.stderr.destroy();
  child.unref();
  return child.pid ?? 0;
}

async function livePidIn(file: string): Promise<number | undefined> {
  const pid = Number.parseInt(await readFile(file, "utf8").catch(() => ""), 10);
  return Number.isNaN(pid) || startTimeOf(pid) === undefined ? undefined : pid;
}
