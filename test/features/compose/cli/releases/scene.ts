import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { join, resolve } from "node:path";
import type { ExecutionContext } from "ava";
import type { Service } from "../../../../../src/cli/engine-api/service.ts";
import { runSkein } from "../../../../../src/commands/program.ts";
import { realClock } from "../../../../../src/system/real/clock.ts";
import { openRoleScene, type RoleScene } from "../../../../api/access/scene.ts";
import { inProcessCli } from "../../../../cli/run-in-process.ts";

export const COMPLETED = { condition: "service_completed_successfully" };
export const QUICK = { update_config: { monitor: "100ms" } };

/** A service for the process engine, which ignores the image. */
export function script(text: string, more: object = {}): object {
  const entrypoint = ["sh", "-c", text];
  return { image: "app.invalid/app:1", network_mode: "host", entrypoint, deploy: QUICK, ...more };
}

export function server(version: string, more: object = {}): object {
  return script("exec sleep 600", { environment: { V: version }, ...more });
}

export interface Command {
  readonly code: Promise<number>;
  readonly output: () => string;
  readonly interrupt: () => void;
}

/** A project's folder, and commands in real time against a manager that runs processes. */
export class ProjectScene {
  readonly roles: RoleScene;
  readonly name: string;
  readonly folder: string;
  readonly env: Record<string, string> = { USER: "anna", PATH: process.env["PATH"] ?? "" };
  /** Further files that commands can read, by path. */
  readonly files: Record<string, string> = {};

  constructor(roles: RoleScene, name: string) {
    this.roles = roles;
    this.name = name;
    this.folder = join(roles.machine.path, name);
    mkdirSync(this.folder);
  }

  static async open(t: ExecutionContext): Promise<ProjectScene> {
    return new ProjectScene(await openRoleScene(t), "shop");
  }

  write(services: object, more: object = {}): void {
    writeFileSync(this.path("compose.yaml"), JSON.stringify({ services, ...more }));
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  /** Returns a shell command that adds to `events`. */
  log(event: string): string {
    return `echo ${event} >>${this.path("events")}`;
  }

  get events(): string {
    const path = this.path("events");
    return existsSync(path) ? readFileSync(path, "utf8").trim().replaceAll("\n", " ") : "";
  }

  start(line: string, socket = this.roles.adminSocket): Command {
    const file = this.path("compose.yaml");
    const files = existsSync(file) ? { [file]: readFileSync(file, "utf8") } : {};
    const cli = inProcessCli({
      host: `unix://${socket}`,
      folder: this.folder,
      env: this.env,
      files: { ...this.files, ...files },
    });
    const controller = new AbortController();
    return {
      code: runSkein(line.split(" "), { ...cli, clock: realClock, interrupt: controller.signal }),
      output: () => cli.stdout.text + cli.stderr.text,
      interrupt: () => controller.abort(),
    };
  }

  /** Returns the output, and throws unless the exit status is `expected`. */
  async run(line: string, expected = 0, socket?: string): Promise<string> {
    const command = this.start(line, socket);
    const code = await command.code;
    if (code !== expected) throw new Error(`${line}: exit ${code}\n${command.output()}`);
    return command.output();
  }

  async service(key: string): Promise<Service> {
    return JSON.parse(
      (await this.roles.admin(`GET /services/${this.name}_${key}`)).text,
    ) as Service;
  }

  /** Returns the variable V of each service. */
  async versions(...keys: readonly string[]): Promise<string> {
    const services = await Promise.all(keys.map((key) => this.service(key)));
    return services.map(({ Spec }) => Spec.TaskTemplate.ContainerSpec?.Env?.[0]?.slice(2)).join();
  }

  async results(): Promise<string> {
    const text = await this.run(
      `compose history -p ${this.name} --format {{.Release}}:{{.Result}}`,
    );
    return text.trim().replaceAll("\n", " ");
  }

  /** Runs a command as a process, which `interrupt` ends with SIGKILL. */
  spawn(line: string, socket: string): Command {
    const args = [resolve("build/bin/skein.js"), "-H", `unix://${socket}`, ...line.split(" ")];
    const child = spawn(process.execPath, args, {
      cwd: this.folder,
      env: { ...process.env, ...this.env },
    });
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (chunk: Buffer) => (output += chunk.toString()));
    return {
      code: once(child, "close").then(() => child.exitCode ?? 137),
      output: () => output,
      interrupt: () => void child.kill("SIGKILL"),
    };
  }

  /**
   * Runs a command through a proxy, and returns the requests that count. The daemon answers number
   * `limit`, but the command is ended instead of receiving that answer, and nothing more arrives.
   */
  async requestsOf(
    line: string,
    limit = Infinity,
    counts: (request: string, earlier: readonly string[]) => boolean = () => true,
    launch: "start" | "spawn" = "start",
  ): Promise<readonly string[]> {
    const requests: string[] = [];
    const proxy = createServer((incoming, outgoing) => {
      if (requests.length >= limit) return;
      const { method = "", url: path = "", headers } = incoming;
      const number = counts(`${method} ${path}`, requests) && requests.push(`${method} ${path}`);
      const target = { socketPath: this.roles.adminSocket, agent: false, method, path, headers };
      const call = request(target, (response) => {
        if (number === limit) command.interrupt();
        else response.pipe(outgoing.writeHead(response.statusCode!, response.headers));
      });
      incoming.pipe(call).on("error", () => outgoing.destroy());
      outgoing.on("close", () => call.destroy());
    });
    await once(proxy.listen(this.path("sock")), "listening");
    const command = this[launch](line, this.path("sock"));
    const code = await command.code;
    proxy.closeAllConnections();
    await once(proxy.close(), "close");
    if (code !== 0 && requests.length < limit) throw new Error(command.output());
    return requests;
  }
}
