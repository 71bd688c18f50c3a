import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { hostname, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { TextOutput } from "../../../../../src/cli/cli-environment.ts";
import { EngineClient } from "../../../../../src/cli/client/client.ts";
import type { CommandContext } from "../../../../../src/cli/command.ts";
import type { Node } from "../../../../../src/cli/engine-api/node.ts";
import type { Service } from "../../../../../src/cli/engine-api/service.ts";
import type { TaskSpec } from "../../../../../src/cli/engine-api/task.ts";
import { deployStack } from "../../../../../src/features/compose/cli/project/deploy-stack.ts";
import {
  planPaths,
  type PathPlan,
  withSharing,
} from "../../../../../src/features/compose/cli/data/plan-paths.ts";
import type { RecordedPaths } from "../../../../../src/features/compose/core/up/path-records.ts";
import { VOLUME_HOMES } from "../../../../../src/manager/volumes/volume-records.ts";
import { readProject } from "../../../../../src/features/compose/cli/files/read-project.ts";
import {
  makeEngineDescription,
  makeNodeDescription,
  makeVolumeHome,
  type VolumeHome,
} from "../../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../../src/model/labels/table.ts";
import { RELEASE_FEATURES, featureLabels } from "../../../../../src/model/node/features.ts";
import { realClock } from "../../../../../src/system/real/clock.ts";
import { ApiScene } from "../../../../api/support/api-scene.ts";
import { node } from "../../../../support/build.ts";
import { EffectList } from "../../../../../src/features/compose/cli/project/effect-list.ts";
import { confirmPaths } from "../../../../../src/features/compose/cli/data/confirm-paths.ts";
import { ask } from "../../../../../src/features/compose/cli/stack/ask.ts";
import { applyPaths } from "../../../../../src/features/compose/cli/data/apply-paths.ts";
import type { UpPlan } from "../../../../../src/features/compose/cli/up/decide-up.ts";
import { withUpPlan } from "../../../../../src/features/compose/cli/up/up-project.ts";

const SKEIN = { [LABELS.version.key]: "0.1.0", ...featureLabels(RELEASE_FEATURES) };

interface RunOptions {
  readonly isElsewhere?: boolean;
  /** Name of the project's folder. */
  readonly checkout?: string;
  /** Typed at a terminal. */
  readonly answer?: string;
}

/** The project "shop" in a real folder, and a swarm of m1, which is this machine, and w1. */
export class PathScene implements AsyncDisposable {
  readonly api: ApiScene;
  readonly #root = mkdtempSync(join(tmpdir(), "skein-paths-"));
  /** Standard output of the latest run. */
  output = "";
  managerId = "";
  #recorded: RecordedPaths = {};
  /** The file's top-level volumes. */
  volumes: object = {};

  private constructor(api: ApiScene) {
    this.api = api;
  }

  static async open(files: Readonly<Record<string, string | Uint8Array>> = {}): Promise<PathScene> {
    const api = await ApiScene.managing();
    const host = { ...api.node.host(), hostname: hostname() };
    api.node.host = () => host;
    const scene = new PathScene(api);
    const described = (name: string, engineVersion: string) =>
      makeNodeDescription({
        hostname: name,
        engine: makeEngineDescription({ labels: SKEIN, engineVersion }),
      });
    await api.node.write((tx) => {
      const manager = tx.nodes.all()[0]!;
      scene.managerId = manager.id;
      tx.update("node", { ...manager, description: described("m1", "26.1.5") });
      tx.create("node", { ...node("worker1"), description: described("w1", "20.10.24") });
    });
    for (const [path, data] of Object.entries(files)) scene.write(path, data);
    return scene;
  }

  path(relative: string, checkout = "shop"): string {
    return join(this.#root, checkout, relative);
  }

  write(relative: string, data: string | Uint8Array, checkout?: string): void {
    mkdirSync(dirname(this.path(relative, checkout)), { recursive: true });
    writeFileSync(this.path(relative, checkout), data, { mode: 0o644 });
  }

  /** A list stands for a service with these volumes. */
  async plan(
    services: Readonly<Record<string, object>>,
    options: RunOptions = {},
  ): Promise<PathPlan> {
    const entries = Object.entries(services).map(([name, service]) => [
      name,
      { image: "app", ...(Array.isArray(service) ? { volumes: service } : service) },
    ]);
    const file = { services: Object.fromEntries(entries) as object, volumes: this.volumes };
    this.write("compose.yaml", JSON.stringify(file), options.checkout);
    const context = this.#context(options);
    return planPaths(context, await readProject(context, { projectName: "shop" }), this.#recorded);
  }

  /** Returns what `up` would do with the files that `plan` has written. */
  async decide(): Promise<UpPlan> {
    const context = this.#context({});
    const project = await readProject(context, { projectName: "shop" });
    return withUpPlan(context, project, { services: [] }, (_locked, _held, plan) =>
      Promise.resolve(plan),
    );
  }

  /** Deploys without waiting for tasks, because no node runs them. */
  async up(services: Readonly<Record<string, object>>, options: RunOptions = {}): Promise<void> {
    this.output = "";
    const plan = await this.plan(services, options);
    const effects = new EffectList(this.#context(options), {});
    const context = this.#context(options);
    if (plan.binds) await confirmPaths(context, plan.binds, effects);
    await ask(context, effects.close());
    const project = withSharing(plan.project, plan);
    this.#recorded = plan.binds
      ? await applyPaths(context, plan.binds, plan.project.model)
      : plan.pending;
    const deploy = { prune: false, resolveImage: "never", withRegistryAuth: false } as const;
    await deployStack(this.#context(options), "shop", project, deploy);
  }

  async down(): Promise<void> {
    for (const { ID: id } of (await this.api.get("/services")).json() as Service[]) {
      await this.api.request({ method: "DELETE", path: `/services/${id}` });
    }
  }

  async task(service: string): Promise<TaskSpec> {
    return ((await this.api.get(`/services/shop_${service}`)).json() as Service).Spec.TaskTemplate;
  }

  /** Formats a service's mounts and node, such as `bind /srv/data on m1`. */
  async storage(service: string): Promise<string> {
    const { ContainerSpec: container, Placement: placement } = await this.task(service);
    const mounts = (container?.Mounts ?? []).map(({ Type, Source }) => `${Type} ${Source}`);
    const pin = placement?.Constraints?.find((each) => each.startsWith("node.id=="));
    const [directory] = LABELS.directories.read(container?.Labels) ?? [];
    const key = `${LABELS.tiedPath.key}${directory?.name}`;
    const nodes = (await this.api.get("/nodes")).json() as Node[];
    const home = nodes.find(({ Spec }) => key in (Spec.Labels ?? {}))?.Description.Hostname;
    const host = pin ? `pinned ${pin.endsWith(this.managerId) ? "m1" : "w1"}` : home;
    return `${mounts.join(", ") || "nothing"} on ${host ?? "any"}`.replaceAll(this.#root, "");
  }

  /** Records a home as the leader's loops would, which do not run here. */
  async setHome(
    name: string,
    nodeId: string,
    path = "",
    fields: Partial<VolumeHome> = {},
  ): Promise<void> {
    await this.api.node.write((tx) =>
      VOLUME_HOMES.put(
        tx,
        name,
        makeVolumeHome({ name, nodeId, path, isCreated: true, ...fields }),
      ),
    );
  }

  async setLabels(id: string, Labels: Readonly<Record<string, string>>): Promise<void> {
    const { Spec, Version } = await this.node(id);
    await this.api.post(`/nodes/${id}/update?version=${Version.Index}`, { ...Spec, Labels });
  }

  async node(id: string): Promise<Node> {
    return (await this.api.get(`/nodes/${id}`)).json() as Node;
  }

  #context({ isElsewhere = false, checkout, answer }: RunOptions): CommandContext {
    const output: TextOutput = {
      write: (text) => (this.output += text),
      writeBytes: () => Promise.resolve(),
      isTerminal: false,
      columns: 80,
    };
    const { signal } = new AbortController();
    const text = isElsewhere ? "ssh://m1" : `unix://${this.api.socket}`;
    const unused = (): Promise<never> => Promise.reject(new Error("not used by these tests"));
    const folder = this.path("", checkout);
    const read = (path: string): Promise<Buffer> =>
      readFile(join(path.startsWith("/") ? "" : folder, path));
    return {
      program: "skein",
      client: new EngineClient({ kind: "unix", path: this.api.socket, text }, signal),
      stdout: output,
      stderr: output,
      env: {},
      clock: realClock,
      folder,
      interrupt: signal,
      readTextFile: async (path) => (await read(path)).toString(),
      readFile: read,
      exists: existsSync,
      ...(answer !== undefined && { ask: () => Promise.resolve(answer) }),
      readInput: unused,
      readSecret: unused,
      runProgram: unused,
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.api[Symbol.asyncDispose]();
    rmSync(this.#root, { recursive: true, force: true });
  }
}
