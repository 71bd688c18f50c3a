import { execFileSync, spawn, type ChildProcess } from "node:child_process";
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
const IMAGE = "skein/quickstart:1";

/**
 * Uses the requested engine. The default is Docker if its socket responds, else plain processes.
 */
export async function chooseEngine(
  requestedKind: string | undefined,
  home: string,
): Promise<ChosenEngine> {
  const hasDocker = (await get(SOCKET, "/_ping")) !== undefined;
  if (requestedKind === "process" || (requestedKind === undefined && !hasDocker)) {
    if (!hasDocker) {
      print("No Docker Engine is running, so tasks run as plain local processes: no image, no");
      print(
        "isolation. For real containers: npm run quickstart -- --engine docker (as root, on Debian)",
      );
    }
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
    importImage(socket);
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
      await privateEngine?.stop();
    },
    keep: () => (privateEngine ? privateEngine.keep() : []),
  };
}

interface PrivateEngine {
  readonly socket: string;
  readonly stop: () => Promise<void>;
  readonly keep: () => readonly number[];
}

/** Starts a dedicated Docker Engine, first installing Debian's packages if necessary. */
async function startPrivateEngine(home: string): Promise<PrivateEngine> {
  const missing = ["/usr/sbin/dockerd", "/usr/sbin/iptables", "/bin/busybox"].some(
    (path) => !existsSync(path),
  );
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

/** Builds a tiny image from the local busybox, or pulls one if busybox is not installed. */
function importImage(socket: string): void {
  const busybox = ["/bin/busybox", "/usr/bin/busybox"].find((path) => existsSync(path));
  if (busybox === undefined) {
    print("busybox is not installed; pulling its image");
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
