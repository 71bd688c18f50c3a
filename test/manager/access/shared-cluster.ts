import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { inspect } from "node:util";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { OperationalError } from "../../../src/base/errors.ts";
import { callerMetadata, type Caller } from "../../../src/model/access/caller.ts";
import { runSkein } from "../../../src/commands/program.ts";
import {
  makeLockProjectRequest,
  makeProjectState,
  makeUpdateProjectRequest,
  type ContainerSpec,
  type ProjectState,
  type UpdateProjectRequest,
  type LockProjectResponse,
} from "../../../src/model/generated/types.ts";
import { SerialQueue } from "../../../src/system/async/serial-queue.ts";
import type { UnaryMethod } from "../../../src/system/rpc.ts";
import { deployerMethod } from "../../../src/wire/deployer-methods.ts";
import { ProjectsService } from "../../../src/wire/generated/services.ts";
import { ApiScene } from "../../api/support/api-scene.ts";
import { outsideClock } from "../../api/support/outside-clock.ts";
import { RecordedDaemon, type Routes } from "../../cli/recorded-daemon.ts";
import { InstantClock, inProcessCli } from "../../cli/run-in-process.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import { steppingChannel, untilSettled } from "../../features/volumes/command-line.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import type { Log } from "../../../src/system/log.ts";
import { SILENT_LOG } from "../support/test-store.ts";
import type { TokenEntrance } from "./preview-token.ts";

export const digest = (letter: string): string => `@sha256:${letter.repeat(64)}`;
/** The registry has each with the digest "a". */
export const IMAGES = {
  app: "app.invalid/app:1",
  tool: "tool.invalid/agent:1",
  later: "tool.invalid/later:1",
};
export const DEPLOYER = { kind: "token", name: "ci", stacks: ["shop"] } as const;

const QUICK = { deploy: { update_config: { monitor: "1s" } } };
export const plain = (more: object = {}): object => ({
  image: IMAGES.app,
  restart: "always",
  ...QUICK,
  ...more,
});
export const privileged = (more: object = {}): object =>
  plain({ image: IMAGES.tool, cap_add: ["SYS_ADMIN"], ...more });

export interface Result {
  readonly code: number;
  readonly text: string;
}

interface RunOptions {
  readonly project?: string;
  /** Runs the command on a terminal, with this answer to every question. */
  readonly answer?: string;
  /** Makes stdout a terminal too. */
  readonly isTerminal?: boolean;
  /** Runs before each request to the leader. */
  readonly onCall?: (path: string, request: unknown) => Promise<void>;
  readonly clock?: InstantClock;
  /** Stands for Ctrl-C. */
  readonly interrupt?: AbortSignal;
  readonly onRead?: (path: string) => void;
}

/** A simulated cluster on which an admin and the deployer of `shop` run the real commands. */
export class SharedCluster implements AsyncDisposable {
  readonly scene: VolumeScene;
  readonly cluster: SimCluster;
  /** Responses of the engine of m1. */
  readonly routes: Record<string, Routes[string]>;
  readonly #root = mkdtempSync(join(tmpdir(), "skein-roles-"));
  readonly #queue = new SerialQueue();
  readonly #engine: RecordedDaemon;

  private constructor(scene: VolumeScene, engine: RecordedDaemon, routes: Routes) {
    this.routes = routes;
    this.scene = scene;
    this.cluster = scene.cluster;
    this.#engine = engine;
  }

  static async up(managers = 1, { keepsHistory = false } = {}): Promise<SharedCluster> {
    const lookups = Object.values(IMAGES).map(
      (image) =>
        [
          `GET /distribution/${image}/json`,
          { json: { Descriptor: { digest: digest("a").slice(1) } } },
        ] as const,
    );
    const routes = {
      ...Object.fromEntries(lookups),
      "GET /containers/json": { json: [] },
      "GET /networks": { json: [] },
      "GET /volumes": { json: { Volumes: [] } },
      "GET /images/json": { json: [] },
      "GET /events": { json: { Actor: {} } },
      "GET /info": { json: {} },
    };
    return new SharedCluster(
      await VolumeScene.up(managers, { networkDrivers: ["overlay"] }, keepsHistory),
      await new RecordedDaemon(routes).listen(),
      routes,
    );
  }

  writeFile(path: string, text: string): void {
    mkdirSync(dirname(join(this.#root, path)), { recursive: true });
    writeFileSync(join(this.#root, path), text);
  }

  write(services: object, more: object = {}, project = "shop"): void {
    this.writeFile(`${project}/compose.yaml`, JSON.stringify({ services, ...more }));
  }

  async run(
    role: "admin" | "deployer" | TokenEntrance,
    line: string,
    {
      project = "shop",
      onCall = () => Promise.resolve(),
      onRead,
      clock,
      interrupt,
      answer,
      isTerminal = false,
    }: RunOptions = {},
  ): Promise<Result> {
    const options = role === "deployer" ? ",role=deployer,stack=shop" : "";
    const entrance = typeof role === "object" ? role : undefined;
    const unexpected: string[] = [];
    await using api = await ApiScene.open(
      this.#engine.host.slice("unix://".length),
      errorLog(unexpected),
      undefined,
      options,
      outsideClock,
      entrance,
    );
    const channel = steppingChannel(this.cluster, this.#queue);
    const status = { ...api.node.status(), localState: "active", controlAvailable: true } as const;
    api.node.status = () => ({ ...status, nodeId: this.scene.idOf("m1") });
    api.node.control = () => ({
      ...channel,
      unary: (method, ...rest) =>
        onCall(method.path, rest[0]).then(() => channel.unary(method, ...rest)),
    });
    const folder = join(this.#root, project);
    mkdirSync(folder, { recursive: true });
    const cli = inProcessCli({
      host: entrance?.host ?? `unix://${api.socket}`,
      // The listener's certificate is valid only today.
      ...(entrance && {
        env: { SKEIN_TOKEN: entrance.token },
        clock: new InstantClock(Date.now()),
      }),
      folder,
      isTerminal,
    });
    const read = (path: string): Promise<Buffer> => {
      onRead?.(path);
      return readFile(resolve(folder, path));
    };
    const code = await runSkein(line.split(" "), {
      ...cli,
      ...(answer !== undefined && {
        ask: (prompt: string) => {
          cli.stderr.write(prompt);
          return Promise.resolve(answer);
        },
      }),
      ...(clock && { clock }),
      ...(interrupt && { interrupt }),
      readFile: read,
      readTextFile: async (path) => (await read(path)).toString(),
      exists: (path) => existsSync(resolve(folder, path)),
    });
    // The lock's release is a call too, and must not overlap with the next use of the simulation.
    await untilSettled(this.#queue);
    await api.close();
    await untilSettled(this.#queue);
    return { code, text: cli.stdout.text + cli.stderr.text + unexpected.join("\n") };
  }

  async must(...[role, line, options]: Parameters<SharedCluster["run"]>): Promise<string> {
    const { code, text } = await this.run(role, line, options);
    if (code !== 0) throw new Error(`skein ${line}: ${text}`);
    return text;
  }

  /** Calls the leader as the deployer, another one, or an admin. */
  call<Request, Response>(
    role: "admin" | "deployer" | Caller,
    method: UnaryMethod<Request, Response>,
    request: Request,
    lock?: string,
  ): Promise<Response> {
    const isAdmin = role === "admin";
    const caller = isAdmin
      ? ({ kind: "local", name: "socket" } as const)
      : role === "deployer"
        ? DEPLOYER
        : role;
    const metadata = callerMetadata({ ...caller, ...(lock && { lock }) });
    return steppingChannel(this.cluster, this.#queue).unary(
      isAdmin ? method : deployerMethod(method)!,
      request,
      {
        signal: new AbortController().signal,
        metadata,
      },
    );
  }

  lock(role: "admin" | "deployer", take = false): Promise<LockProjectResponse> {
    const request = makeLockProjectRequest({
      name: "shop",
      lockId: role,
      command: "up",
      author: "anna",
      take,
    });
    return this.call(role, ProjectsService.Lock, request);
  }

  /** Has the deployer change its project's record. */
  async record(
    change: Partial<ProjectState>,
    more: Partial<UpdateProjectRequest> = {},
  ): Promise<void> {
    const { project } = await this.lock("deployer");
    const state = makeProjectState({ ...project?.state, ...change });
    const request = makeUpdateProjectRequest({
      name: "shop",
      lockId: "deployer",
      unlock: true,
      state,
      ...more,
    });
    await this.call("deployer", ProjectsService.Update, request);
  }

  container(service: string): ContainerSpec | undefined {
    return this.cluster.view((tx) => tx.services.byName(service)?.spec.task.container);
  }

  /** Returns the data of the service's secrets. */
  secretsOf(service: string): readonly string[] {
    return (this.container(service)?.secrets ?? []).map(({ secretId }) =>
      Buffer.from(this.cluster.view((tx) => tx.secrets.get(secretId)!.spec.data)).toString(),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#engine[Symbol.asyncDispose]();
    rmSync(this.#root, { recursive: true });
  }
}

/** Returns an `onCall` that fails every request after the first one with this path. */
export function killedAfter(ending: string): (path: string) => Promise<void> {
  let isKilled = false;
  return async (path) => {
    if (isKilled) throw new OperationalError("failedPrecondition", "killed");
    isKilled = path.endsWith(ending);
  };
}

/** The client gets only "Internal error" for these. */
function errorLog(lines: string[]): Log {
  const log: Log = {
    ...SILENT_LOG,
    error: (message, fields) => void lines.push(`daemon: ${message} ${inspect(fields)}`),
    child: () => log,
  };
  return log;
}
