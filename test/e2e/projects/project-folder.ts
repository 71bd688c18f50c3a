import { cp, mkdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { dockerPlugin } from "../rig/conda.ts";
import type { Outcome } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";

/** A first build and a database's first start take long on a busy machine. */
const COMMAND_TIMEOUT_MS = 480_000;

/**
 * The plugin that each program finds. Compose rejects conda-forge's Buildx, which reports no
 * version. Without Buildx, it uses the engine's classic builder.
 */
const PLUGINS = { docker: "docker-compose", skein: "docker-buildx" } as const;

/** A Compose project on a host, in which commands run as a user would type them. */
export class ProjectFolder {
  readonly path: string;
  readonly #daemon: Daemon;
  readonly #dockerConfig: string;

  private constructor(daemon: Daemon, name: string) {
    this.#daemon = daemon;
    this.path = join(daemon.host.directory, "projects", name);
    this.#dockerConfig = `${this.path}.docker`;
  }

  /** Creates the folder `name` afresh, as a copy of `source` if that is given. */
  static async create(daemon: Daemon, name: string, source?: string): Promise<ProjectFolder> {
    const folder = new ProjectFolder(daemon, name);
    for (const path of [folder.path, folder.#dockerConfig])
      await rm(path, { recursive: true, force: true });
    await mkdir(folder.path, { recursive: true });
    if (source !== undefined) await cp(source, folder.path, { recursive: true });
    for (const [program, plugin] of Object.entries(PLUGINS)) {
      const plugins = join(folder.#dockerConfig, program, "cli-plugins");
      await mkdir(plugins, { recursive: true });
      await symlink(await dockerPlugin(plugin), join(plugins, plugin));
    }
    return folder;
  }

  /** Has what `skein` records on the user's machine. */
  get state(): string {
    return join(this.#dockerConfig, "state");
  }

  async write(file: string, text: string): Promise<void> {
    await mkdir(dirname(join(this.path, file)), { recursive: true });
    await writeFile(join(this.path, file), text);
  }

  read(file: string): Promise<string> {
    return readFile(join(this.path, file), "utf8");
  }

  async replace(file: string, text: string, replacement: string): Promise<void> {
    const before = await this.read(file);
    if (!before.includes(text)) throw new Error(`${file} does not contain ${text}`);
    await this.write(file, before.replace(text, replacement));
  }

  /** On a terminal, stdout has all output. The line must then need no quoting. */
  attempt(line: string, { onTerminal = false } = {}): Promise<Outcome> {
    const [program = "", ...args] = line.split(" ");
    const { host, installation, socket } = this.#daemon;
    const env = {
      DOCKER_CONFIG: join(this.#dockerConfig, program),
      XDG_STATE_HOME: this.state,
      ...(program === "skein"
        ? { SKEIN_HOST: `unix://${socket}` }
        : { DOCKER_HOST: `unix://${host.socketPath}` }),
    };
    const command = [...(program === "skein" ? installation.skein : [program]), ...args];
    const wrapped = onTerminal ? ["script", "-qefc", command.join(" "), "/dev/null"] : command;
    return host.attempt(wrapped, { env, cwd: this.path, timeoutMs: COMMAND_TIMEOUT_MS });
  }

  /** Runs a line with pipes, as a user would paste it from a message. Throws on failure. */
  async runShell(line: string): Promise<void> {
    const { host, installation, socket } = this.#daemon;
    const script = `set -o pipefail; skein() { command ${installation.skein.join(" ")} "$@"; }; ${line}`;
    const options = { env: { SKEIN_HOST: `unix://${socket}` }, cwd: this.path };
    const { code, stderr } = await host.attempt(["bash", "-c", script], options);
    if (code !== 0) throw new Error(`${line} in ${this.path}: exit ${code}\n${stderr}`);
  }

  /** Like `attempt`, but returns stdout and throws on failure. */
  async run(line: string): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(line);
    if (code !== 0) throw new Error(`${line} in ${this.path}: exit ${code}\n${stdout}${stderr}`);
    return stdout;
  }
}
