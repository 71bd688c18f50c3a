import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { readFile } from "node:fs/promises";
import { hostname, tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import type { CliEnvironment, TextOutput } from "../../../../../src/cli/cli-environment.ts";
import { runSkein } from "../../../../../src/commands/program.ts";
import type { Listener } from "../../../../../src/model/generated/types.ts";
import { OverlaysService } from "../../../../../src/wire/generated/services.ts";
import { ApiScene } from "../../../../api/support/api-scene.ts";
import { RecordedDaemon, type Routes } from "../../../../cli/recorded-daemon.ts";
import { inProcessCli } from "../../../../cli/run-in-process.ts";
import type { SimCluster } from "../../../../simulator/cluster.ts";
import { VolumeScene } from "../../../volumes/scene.ts";
import { Lockstep, type SentRequest } from "./lockstep.ts";
import { Transcript } from "./recorded-transcript.ts";

export const IMAGES = { one: "app.invalid/app:1", two: "app.invalid/app:2" };
/** Lets the cluster finish what a command has begun. */
const PAUSE_MS = 20_000;
/** Virtual time after which a command is interrupted, so that an endless wait shows in its transcript. */
const LIMIT_MS = 120_000;

export interface RunOptions {
  /** Runs the command on a terminal. A question that contains one of these gets "y", and any other "n". */
  readonly agrees?: readonly string[];
  /** Happens while a question waits. */
  readonly meanwhile?: () => Promise<unknown>;
  readonly isDeployer?: boolean;
  /** The project's folder is on m1. Otherwise it is on another machine. */
  readonly isOnNode?: boolean;
  readonly project?: string;
  readonly env?: Readonly<Record<string, string>>;
}

export type Stories = Readonly<Record<string, (scene: RecordedScene) => Promise<void>>>;
export type Rounds = readonly (readonly SentRequest[])[];

export const TERMINAL: RunOptions = { agrees: [] };

export function service(more: object = {}): object {
  return { image: IMAGES.one, restart: "always", ...more };
}

/** Projects in real folders, and commands that run in lockstep with a simulated cluster. */
export class RecordedScene implements AsyncDisposable {
  readonly volumes: VolumeScene;
  readonly cluster: SimCluster;
  readonly transcript: Transcript;
  /** Responses of the engine of m1. */
  readonly engine: { -readonly [Route in keyof Routes]: Routes[Route] } = {
    "GET /containers/json": { json: [] },
    "GET /networks": { json: [] },
    "GET /volumes": { json: { Volumes: [] } },
    "GET /images/json": { json: [] },
    "GET /events": { json: { Actor: {} } },
    "GET /info": { json: {} },
  };
  /** The programs that listen on m1. The simulator has no such sockets. */
  readonly listeners: Listener[] = [];
  /** The virtual time that passes after each command. */
  pauseMs = PAUSE_MS;
  readonly #root = mkdtempSync(join(tmpdir(), "skein-up-"));

  private constructor(volumes: VolumeScene) {
    this.volumes = volumes;
    this.cluster = volumes.cluster;
    this.transcript = new Transcript(this.cluster, this.#root);
    const programs = (process.env["PATH"] ?? "").split(":").map((each) => join(each, "tar"));
    symlinkSync(programs.find(existsSync)!, join(this.#root, "tar"));
    this.publish(IMAGES.one, "a");
    this.publish(IMAGES.two, "b");
    this.engine["POST /images/create"] = ({ query }) => {
      this.engine[`GET /images/${query["fromImage"]}/json`] = { json: { Config: {} } };
      return { json: { status: "Downloaded" } };
    };
  }

  /** Gives the registry a tag, whose digest repeats `letter`. */
  publish(image: string, letter: string, isPrivate = false): void {
    const digest = `sha256:${letter.repeat(64)}`;
    this.engine[`GET /distribution/${image}/json`] = ({ registryAuth }) =>
      isPrivate && registryAuth === undefined
        ? { status: 401, message: "authentication required" }
        : { json: { Descriptor: { digest } } };
  }

  static async open(): Promise<RecordedScene> {
    return new RecordedScene(await VolumeScene.up(1, { networkDrivers: ["overlay", "bridge"] }));
  }

  path(relative: string): string {
    return join(this.#root, relative);
  }

  writeFile(path: string, text: string): void {
    mkdirSync(dirname(join(this.#root, path)), { recursive: true });
    writeFileSync(join(this.#root, path), text);
    chmodSync(join(this.#root, path), 0o644);
  }

  write(services: object, more: object = {}, project = "shop"): void {
    this.writeFile(`${project}/compose.yaml`, JSON.stringify({ services, ...more }));
  }

  /** Runs a command that must succeed, and leaves it out of the transcript. */
  async prepare(line: string, options: RunOptions = {}): Promise<Rounds> {
    const { code, rounds } = await this.#run(line, options);
    const text = this.transcript.discard();
    if (code !== 0) throw new Error(`skein ${line}: exit ${code}\n${text}`);
    return rounds;
  }

  async record(title: string, line: string, options: RunOptions = {}): Promise<void> {
    const { code } = await this.#run(line, options);
    const where = options.agrees ? "on a terminal" : "in a script";
    this.transcript.keep(`${title}: skein ${line}, ${where}`, code);
  }

  async #run(line: string, options: RunOptions): Promise<{ code: number; rounds: Rounds }> {
    const lockstep = new Lockstep(this.cluster);
    await using engine = await new RecordedDaemon(this.engine).listen();
    await using api = await ApiScene.open(
      engine.host.slice("unix://".length),
      undefined,
      undefined,
      options.isDeployer === true ? ",role=deployer,stack=shop" : "",
      lockstep,
    );
    const status = { ...api.node.status(), localState: "active", controlAvailable: true } as const;
    const host = { ...api.node.host(), hostname: "m1" };
    const channel = lockstep.channel();
    api.node.status = () => ({ ...status, nodeId: this.volumes.idOf("m1") });
    api.node.host = () => (options.isOnNode === true ? { ...host, hostname: hostname() } : host);
    const namespaces = [{ nodeName: "m1", containerId: "", listeners: this.listeners }];
    api.node.control = () => ({
      ...channel,
      unary: (method, ...rest) =>
        method.path === OverlaysService.FindListeners.path
          ? Promise.resolve({ namespaces } as never)
          : channel.unary(method, ...rest),
    });
    const socket = join(this.#root, "sock");
    const interrupt = new AbortController();
    lockstep.after(LIMIT_MS, () => interrupt.abort());
    const environment = this.#environment(socket, options);
    const cli = { ...environment, clock: lockstep, interrupt: interrupt.signal };
    const rounds: (readonly SentRequest[])[] = [];
    const code = await lockstep.run(
      { socket, target: api.socket },
      () => runSkein(line.split(" "), cli),
      (round) => {
        rounds.push(round);
        this.transcript.addRequests(round);
      },
    );
    this.transcript.learnNames();
    await this.cluster.sim.advance(this.pauseMs);
    return { code, rounds };
  }

  #environment(socket: string, options: RunOptions): CliEnvironment {
    const { project = "shop", agrees, env, meanwhile } = options;
    const folder = join(this.#root, project);
    const read = (path: string): Promise<Buffer> => readFile(resolve(folder, path));
    const output = (stream: "out" | "err"): TextOutput => ({
      write: (text) => this.transcript.addOutput(stream, text),
      writeBytes: async (bytes) => this.transcript.addOutput(stream, Buffer.from(bytes).toString()),
      isTerminal: agrees !== undefined,
      columns: agrees ? 500 : 80,
    });
    const ask = async (prompt: string): Promise<string> => {
      const answer = agrees!.some((each) => prompt.includes(each)) ? "y" : "n";
      this.transcript.addQuestion(`${prompt}${answer}`);
      await meanwhile?.();
      return answer;
    };
    // This PATH has only tar, so no command reaches the machine's own engine.
    const variables = { USER: "anna", HOME: this.#root, PATH: this.#root, ...env };
    return {
      ...inProcessCli({ host: `unix://${socket}`, folder, env: variables }),
      ...(agrees && { ask }),
      stdout: output("out"),
      stderr: output("err"),
      readFile: read,
      readTextFile: async (path) => (await read(path)).toString(),
      exists: (path) => existsSync(resolve(folder, path)),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    rmSync(this.#root, { recursive: true });
  }
}
