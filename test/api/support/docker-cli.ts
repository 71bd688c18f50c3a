import { execFile } from "node:child_process";
import { testNeeding } from "../../support/requirements.ts";
import type { ApiScene } from "./api-scene.ts";

export interface DockerResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export const dockerTest = testNeeding("docker");

/** Runs the docker command line against the scene's daemon. */
export function docker(scene: ApiScene, ...args: readonly string[]): Promise<DockerResult> {
  return new Promise((resolve) => {
    execFile(
      "docker",
      ["-H", `unix://${scene.socket}`, ...args],
      { timeout: 30_000, env: { PATH: process.env["PATH"], HOME: "/nonexistent" } },
      (error, out, err) =>
        resolve({ code: error ? Number(error.code ?? 1) : 0, out: out.trim(), err: err.trim() }),
    );
  });
}
