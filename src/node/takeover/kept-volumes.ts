// A program that leaves the swarm deletes its task containers with their anonymous volumes. The engine
// spares a volume that another container mounts, so each such task gets a keeper, which never starts.

import { ignoreNotFound } from "../../base/errors.ts";
import { isAnonymousVolume } from "../../model/task/named-volumes.ts";
import { TASK_ID_LABEL } from "../../worker/engine/docker/docker-events.ts";
import { pathOf, type DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import type { JsonView } from "../../worker/engine/json-view.ts";

/** An empty image, because the task's may be gone, and would add its own volumes and labels. */
const IMAGE = "skein-kept";
const PREFIX = "skein-kept-";
const LIST = { path: "/containers/json?all=true" };

/** Includes stopped tasks, whose volumes may have the data from before a restart. */
export async function keepVolumes(engine: DockerHttp, signal: AbortSignal): Promise<void> {
  const containers = (await engine.call(LIST, signal)).items();
  const names = new Set(containers.map(containerNameOf));
  const tasks = containers.filter((each) => each.at("Labels", TASK_ID_LABEL).exists);
  // Oldest first, so that the engine lists the keepers in the order of their tasks.
  for (const task of tasks.reverse()) {
    const name = PREFIX + containerNameOf(task);
    const Mounts = anonymousMountsOf(task).map((mount) => ({ Type: "volume", ...mount }));
    if (Mounts.length === 0 || names.has(name)) continue;
    if (!(await engine.call({ path: `/images/${IMAGE}/json` }, signal).catch(ignoreNotFound)))
      await engine.call({ method: "POST", path: `/images/create?fromSrc=-&repo=${IMAGE}` }, signal);
    const body = { Image: IMAGE, Cmd: ["none"], HostConfig: { Mounts, NetworkMode: "none" } };
    await engine.call(
      { method: "POST", path: pathOf("/containers/create", { name }), body },
      signal,
    );
  }
}

/** Returns a line for each kept volume, the newest first. */
export async function keptVolumeLines(
  engine: DockerHttp,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const lines = (await engine.call(LIST, signal)).items().flatMap((container) => {
    const name = containerNameOf(container);
    const mounts = name.startsWith(PREFIX) ? anonymousMountsOf(container) : [];
    return mounts.map(({ Source, Target }) => `  ${name}:${Target} (volume ${Source})`);
  });
  const title =
    'Kept the anonymous volumes of former tasks. Read one with "docker cp CONTAINER:PATH ."';
  return lines.length > 0 ? [title, ...lines] : [];
}

/** Takes an entry of the engine's list of containers. */
export function anonymousMountsOf(container: JsonView): { Source: string; Target: string }[] {
  return container
    .at("Mounts")
    .items()
    .map((mount) => ({ Source: mount.at("Name").text(), Target: mount.at("Destination").text() }))
    .filter(({ Source }) => isAnonymousVolume(Source));
}

export function containerNameOf(container: JsonView): string {
  return container.at("Names").items()[0]?.text().slice(1) ?? container.at("Id").text();
}
