import { execFileSync, spawn, spawnSync, type ChildProcess } from "node:child_process";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HAS_PROC } from "../../src/worker/engine/processes/process-pipes.ts";
import { onPath, staticBusybox } from "../../test/e2e/rig/prerequisites.ts";
import { get } from "./api.ts";
import { print } from "./show.ts";

export interface ChosenEngine {
  readonly kind: "docker" | "process";
  /** skeind arguments that select this engine. */
  readonly options: readonly string[];
  /** Image of the demo service. */
  readonly image: string;
  /** Removes the demo's containers, and stops the engine if the quickstart started it. */
  readonly release: (mark: string) => Promise<void>;
  /** Leaves the engine running. Returns the PIDs that the user must kill later. */
  readonly keep: () => readonly number[];
}

const SOCKET = "/var/run/docker.sock";
const PACKAGES = ["docker.io", "iptables", "busybox-static"];
/** Nodes try a pull first, which must not find a stranger's image. */
const IMAGE = "skein.invalid/quickstart:1";

/** Uses the requested engine. The default is Docker if that needs no download, else plain processes. */
export async function chooseEngine(
  requestedKind: string | undefined,
  home: string,
): Promise<ChosenEngine> {
  const hasDocker = (await get(SOCKET, "/_ping")) !== undefined;
  const obstacle = requestedKind === undefined ? await dockerObstacle(hasDocker) : undefined;
  if (obstacle !== undefined) {
    print("Tasks run as plain local processes, without an image or isolation.");
    print(obstacle);
  }
  if (requestedKind === "process" || obstacle !== undefined) {
    return {
      kind: "process",
      options: ["--engine", "process"],
      image: "none",
      release: () => Promise.resolve(),
      keep: () => [],
    };
  }
  const privateEngine = hasDocker ? undefined : await startPrivateEngine(home);
  const socket = privateEngine?.socket ?? SOCKET;
  try {
    importImage(socket, await staticBusybox());
  } catch (error) {
    // The caller cannot stop the engine yet, and it would keep this process from exiting.
    await privateEngine?.stop();
    throw error;
  }
  return {
    kind: "docker",
    options: ["--engine", "docker", "--docker-socket", socket],
    image: IMAGE,
    release: async (mark) => {
      removeContainers(socket, mark);
      // Fails while the cluster of an earlier --keep uses it.
      spawnSync("docker", ["-H", `unix://${socket}`, "rmi", IMAGE]);
      await privateEngine?.stop();
    },
    keep: () => (privateEngine ? privateEngine.keep() : []),
  };
}

async function dockerObstacle(hasDocker: boolean): Promise<string | undefined> {
  const command = "For real containers: npm run quickstart -- --engine docker";
  if (!HAS_PROC) return "Real containers need the daemons on Linux, beside their Docker Engine";
  if (!hasDocker) return `No Docker Engine answers. ${command} (as root, on Debian)`;
  if (!(await onPath("docker"))) return "Real containers need Docker's CLI";
  if ((await staticBusybox()) !== undefined) return undefined;
  return `There is no static busybox to make an image of. ${command} (pulls one)`;
}

interface PrivateEngine {
  readonly socket: string;
  readonly stop: () => Promise<void>;
  readonly keep: () => readonly number[];
}

/** Starts a dedicated Docker Engine, first installing Debian's packages if necessary. */
async function startPrivateEngine(home: string): Promise<PrivateEngine> {
  const missing =
    !["/usr/sbin/dockerd", "/usr/sbin/iptables"].every(existsSync) ||
    (await staticBusybox()) === undefined;
  if (missing) {
    if (process.getuid?.() !== 0 || !existsSync("/usr/bin/apt-get")) {
      throw new Error(
        "--engine docker installs Docker Engine from Debian's packages, which needs root and apt-get. " +
          "Run it as root on Debian or Ubuntu, or start a Docker Engine yourself, or omit the option",
      );
    }
    print(
      `Installing from Debian's packages: ${PACKAGES.join(", ")}. They stay installed afterwards.`,
    );
    const environment = { ...process.env, DEBIAN_FRONTEND: "noninteractive" };
    execFileSync("apt-get", ["update", "-qq"], { stdio: ["ignore", "ignore", "inherit"] });
    execFileSync("apt-get", ["install", "-y", "-qq", "--no-install-recommends", ...PACKAGES], {
      stdio: ["ignore", "ignore", "inherit"],
      env: environment,
    });
  }
  const directory = join(home, "engine");
  mkdirSync(directory, { recursive: true });
  const socket = join(directory, "docker.sock");
  print("Starting a separate Docker Engine for the quickstart");
  const log = openSync(join(directory, "dockerd.log"), "a");
  const engine = spawn(
    "dockerd",
    [
      ...["--data-root", join(directory, "data"), "--exec-root", join(directory, "exec")],
      ...["--pidfile", join(directory, "dockerd.pid"), "--host", `unix://${socket}`],
    ],
    { detached: true, stdio: ["ignore", log, log] },
  );
  for (let attempt = 0; (await get(socket, "/_ping")) === undefined; attempt++) {
    if (engine.exitCode !== null || attempt > 300) {
      throw new Error(
        `dockerd did not start:\n${readFileSync(join(directory, "dockerd.log"), "utf8")}`,
      );
    }
    await new Promise((wait) => setTimeout(wait, 100));
  }
  const keep = (): readonly number[] => {
    engine.unref();
    return engine.pid === undefined ? [] : [engine.pid];
  };
  return { socket, stop: () => stopEngine(engine), keep };
}

async function stopEngine(engine: ChildProcess): Promise<void> {
  const exited = new Promise<void>((done) => engine.once("exit", () => done()));
  engine.kill("SIGTERM");
  await exited;
}

const docker = (socket: string, args: readonly string[]): string =>
  execFileSync("docker", ["-H", `unix://${socket}`, ...args], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
  });

/** Builds a tiny image from a static busybox, or pulls one. */
function importImage(socket: string, busybox: string | undefined): void {
  if (busybox === undefined) {
    print("Pulling the image busybox");
    docker(socket, ["pull", "-q", "busybox:latest"]);
    docker(socket, ["tag", "busybox:latest", IMAGE]);
    return;
  }
  const tree = mkdtempSync(join(tmpdir(), "skein-image-"));
  try {
    mkdirSync(join(tree, "bin"));
    copyFileSync(busybox, join(tree, "bin/busybox"));
    for (const applet of ["sh", "sleep", "echo", "hostname"]) {
      symlinkSync("busybox", join(tree, "bin", applet));
    }
    const archive = join(tree, "image.tar");
    execFileSync("tar", ["-C", tree, "-cf", archive, "bin"], { stdio: "pipe" });
    docker(socket, ["import", archive, IMAGE]);
  } finally {
    rmSync(tree, { recursive: true });
  }
}

function removeContainers(socket: string, mark: string): void {
  const found = docker(socket, ["ps", "-aq", "--filter", `label=io.skein.quickstart=${mark}`]);
  const containers = found.split("\n").filter((line) => line !== "");
  if (containers.length > 0) docker(socket, ["rm", "-f", ...containers]);
}
