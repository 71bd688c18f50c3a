import type { Service, ServiceSpec } from "../../../../src/cli/engine-api/service.ts";
import { ApiScene } from "../../../api/support/api-scene.ts";
import { skein, type Outcome, type RunOptions } from "../../../cli/run-in-process.ts";

export const DEPLOY = ["stack", "deploy", "-d", "--resolve-image", "never"];

/** A single-node cluster that runs no tasks, for deployments of the stack "zz". */
export class SwarmFixture implements AsyncDisposable {
  readonly scene: ApiScene;

  private constructor(scene: ApiScene) {
    this.scene = scene;
  }

  static async open(engineSocket?: string): Promise<SwarmFixture> {
    return new SwarmFixture(await ApiScene.managing(engineSocket));
  }

  run(args: readonly string[], options: RunOptions = {}): Promise<Outcome> {
    return skein(args, { host: `unix://${this.scene.socket}`, ...options });
  }

  deploy(compose: string, options: RunOptions = {}, ...flags: readonly string[]): Promise<Outcome> {
    const files = { "compose.yaml": compose, ...options.files };
    return this.run([...DEPLOY, "-c", "compose.yaml", ...flags, "zz"], { ...options, files });
  }

  async spec(name = "web"): Promise<ServiceSpec> {
    return ((await this.scene.get(`/services/zz_${name}`)).json() as Service).Spec;
  }

  /** Lists every object that a deployment can change. */
  objects(): Promise<unknown[]> {
    const kinds = ["services", "networks", "secrets", "configs"];
    return Promise.all(kinds.map(async (kind) => (await this.scene.get(`/${kind}`)).json()));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.scene[Symbol.asyncDispose]();
  }
}
