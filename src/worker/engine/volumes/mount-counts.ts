// An engine counts the mounts of each volume with options, such as one in a pool. Before version 25, a restart
// with live-restore can corrupt that state until the next restart:
// - Some engines forget the running containers. Each one that stops takes the count further below zero, and the
//   engine refuses to remove the volume (moby/moby#44422).
// - Others restore the count, but unmount the volume. New containers get an empty directory (moby/moby#46366).

import { OperationalError, ignoreNotFound, messageOf } from "../../../base/errors.ts";
import type { Task } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import { isTemporary } from "../engine.ts";
import {
  bareConfig,
  bareHostConfig,
  idleScript,
  importEmptyImage,
  removeBareContainer,
} from "./bare-container.ts";
import { refusal } from "./directories.ts";
import { filesOf, poolOf, volumePath } from "./volume-fields.ts";

/** The API of version 25. */
const FIXED_API = "1.44";
/** The last API that accepts settings at a start. The engine then drops the container's references to its volumes. */
const START_WITH_SETTINGS_API = "1.23";
/** The texts are Docker's. */
const WRONG_COUNT = "volume has active mounts";
const REFERENCED = "volume is in use";
/** One is needed for each mount that outlived the engine. None helps if the count is too high. */
const MAX_HOLDERS = 16;
/** Ends the holders of a daemon that has crashed. */
const HOLD_SECONDS = 600;
const OTHER_DIRECTORY_STATUS = 3;
/** Deleting many files takes long. */
const REMOVE_MS = 3_600_000;
const UNCANCELLED = new AbortController().signal;

/** Removes a volume, also if its count is below zero. A holder is a container that raises the count by one. */
export async function deleteVolume(
  http: DockerHttp,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  const request = { method: "DELETE", path: volumePath(name), extraMs: REMOVE_MS } as const;
  const isDeletedUnless = (...texts: readonly string[]): Promise<boolean> =>
    http
      .call(request, signal)
      .catch(ignoreNotFound)
      .then(
        () => true,
        (error: unknown) => {
          if (texts.some((text) => messageOf(error).includes(text))) return false;
          throw error;
        },
      );
  if (await isDeletedUnless(WRONG_COUNT, REFERENCED)) return;
  await removeHolders(http, name);
  try {
    for (let count = 0; !(await isDeletedUnless(WRONG_COUNT)); count++) {
      if (count === MAX_HOLDERS) throw stuck(name, WRONG_COUNT);
      await startHolder(http, name, signal);
    }
  } finally {
    // A holder that stops later would lower the count of the next volume with this name.
    await removeHolders(http, name);
  }
}

/**
 * Call it before a volume's directory is renamed for its removal. With a wrong count, the engine never
 * unmounts the volume again, so the holders of `deleteVolume` then start without the directory.
 */
export async function mountOnce(
  http: DockerHttp,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  if (await mayMiscount(http, signal)) await statusOf(http, name, "true", [], signal);
}

/** Throws a temporary error while a new container would not get the files of a volume in a pool. */
export async function checkEngineMounts(
  http: DockerHttp,
  task: Task,
  signal: AbortSignal,
): Promise<void> {
  const names = namedVolumesOf(task).flatMap(({ name, path }) => (path === undefined ? name : []));
  if (names.length === 0 || (await http.supports(FIXED_API))) return;
  for (const name of names) {
    const volume = await http.call({ path: volumePath(name) }, signal).catch(ignoreNotFound);
    if (!volume || poolOf(volume) === "") continue;
    const filters = JSON.stringify({ volume: [name] });
    const users = await http.call({ path: pathOf("/containers/json", { filters }) }, signal);
    if (users.items().length === 0 || !(await mayMiscount(http, signal))) continue;
    const mounts = [{ Type: "bind", Source: filesOf(volume), Target: "/files", ReadOnly: true }];
    const script = `[ -e /files -a -e /volumes/* ] && ! [ /files -ef /volumes/* ] && exit ${OTHER_DIRECTORY_STATUS}`;
    if ((await statusOf(http, name, script, mounts, signal)) !== OTHER_DIRECTORY_STATUS) continue;
    const ids = users.items().map((each) => each.at("Id").text().slice(0, 12));
    throw new OperationalError(
      "unavailable",
      `Docker has unmounted volume ${name} at its restart, and would start this task on an empty directory: ` +
        `upgrade Docker, or run "docker stop ${ids.join(" ")}" on this node`,
    );
  }
}

async function mayMiscount(http: DockerHttp, signal: AbortSignal): Promise<boolean> {
  if (await http.supports(FIXED_API)) return false;
  return (await http.call({ path: "/info" }, signal)).at("LiveRestoreEnabled").isTrue();
}

/** The engine removes a volume that only such containers mount. */
async function startHolder(http: DockerHttp, name: string, signal: AbortSignal): Promise<void> {
  const body = bareHostConfig([name]);
  try {
    const { id } = await create(http, name, idleScript(HOLD_SECONDS), body, signal);
    const path = `/containers/${id}/start`;
    await http.change({ method: "POST", path, body, version: START_WITH_SETTINGS_API }, signal);
  } catch (error) {
    throw signal.aborted || isTemporary(error) ? error : stuck(name, messageOf(error));
  }
}

/** Runs a script beside the volume. Returns undefined if the engine cannot start it. */
async function statusOf(
  http: DockerHttp,
  name: string,
  script: string,
  mounts: readonly object[],
  signal: AbortSignal,
): Promise<number | undefined> {
  let created: Created | undefined;
  try {
    created = await create(
      http,
      name,
      script,
      { ...bareHostConfig([name]), Mounts: mounts },
      signal,
    );
    const path = `/containers/${created.id}`;
    await http.change({ method: "POST", path: `${path}/start` }, signal);
    const end = await http.call({ method: "POST", path: `${path}/wait` }, signal);
    return end.at("StatusCode").number();
  } catch (error) {
    if (signal.aborted || isTemporary(error)) throw error;
    return undefined;
  } finally {
    if (created) await remove(http, created);
  }
}

interface Created {
  readonly id: string;
  readonly imageId: string;
}

/** Each container has its own image, which no other caller deletes. */
async function create(
  http: DockerHttp,
  name: string,
  script: string,
  hostConfig: object,
  signal: AbortSignal,
): Promise<Created> {
  signal.throwIfAborted();
  const imageId = await importEmptyImage(http, "", signal);
  const body = {
    ...bareConfig(script),
    Image: imageId,
    Labels: { [LABELS.pruneGuard.key]: labelOf(name) },
    HostConfig: hostConfig,
  };
  try {
    const request = { method: "POST", path: "/containers/create", body } as const;
    return { id: (await http.change(request, UNCANCELLED)).at("Id").text(), imageId };
  } catch (error) {
    await removeImage(http, imageId);
    throw error;
  }
}

async function removeHolders(http: DockerHttp, name: string): Promise<void> {
  const filters = JSON.stringify({ label: [`${LABELS.pruneGuard.key}=${labelOf(name)}`] });
  const path = pathOf("/containers/json", { filters, all: "true" });
  for (const each of (await http.call({ path }, UNCANCELLED)).items())
    await remove(http, { id: each.at("Id").text(), imageId: each.at("ImageID").text() });
}

async function remove(http: DockerHttp, { id, imageId }: Created): Promise<void> {
  await removeBareContainer(http, id, UNCANCELLED);
  await removeImage(http, imageId);
}

async function removeImage(http: DockerHttp, id: string): Promise<void> {
  const request = { method: "DELETE", path: `/images/${id}` } as const;
  await http.change(request, UNCANCELLED).catch(() => undefined);
}

function labelOf(name: string): string {
  return `volume:${name}`;
}

function stuck(name: string, cause: string): OperationalError {
  return refusal(
    `its engine miscounts the mounts of volume ${name} (${cause}): restart Docker there`,
  );
}
