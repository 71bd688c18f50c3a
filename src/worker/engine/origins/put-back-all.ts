import { messageOf } from "../../../base/errors.ts";
import { NO_RELEASE, type Release } from "../../../model/task/local-copy.ts";
import { STAGING_PREFIX } from "../../../model/task/named-volumes.ts";
import type { Context } from "../../../system/context.ts";
import { newId } from "../../../system/entropy.ts";
import type { DockerVolumes } from "../volumes/docker-volumes.ts";
import { locate } from "./moved-link.ts";

interface PutBackDeps extends Pick<Context, "entropy"> {
  readonly volumes: DockerVolumes;
  readonly onProgress: (release: Release) => void;
}

/** Copies each converted volume to its origin, for a host that leaves Skein. No agent may be running. */
export async function putBackAll(
  deps: PutBackDeps,
  signal: AbortSignal,
): Promise<Pick<Release, "notes" | "problems">> {
  const records = await deps.volumes.origins.records(signal);
  const [notes, problems]: [string[], string[]] = [[], []];
  for (const name of await records.names()) {
    const { path = "" } = (await records.get(name)) ?? {};
    try {
      if ((await deps.volumes.inspect(name, signal))?.isSuperseded === false) {
        await putBack(deps, name, path, signal);
        notes.push(`${path} has its current data again. Volume ${name} is only a copy of it.`);
      } else if ((await locate(path)).volume === name)
        notes.push(
          `${path} stays a broken link: this host does not have the current data of volume ${name}.`,
        );
      else await records.remove(name);
    } catch (error) {
      signal.throwIfAborted();
      problems.push(`The data of ${path} stays in volume ${name}, because ${messageOf(error)}`);
    }
  }
  return { notes, problems };
}

/** The volume stays, because a restored cluster's services mount it. */
async function putBack(
  { volumes, entropy, onProgress }: PutBackDeps,
  name: string,
  path: string,
  signal: AbortSignal,
): Promise<void> {
  const discard = (): Promise<void> =>
    volumes.discardStaging(new Set(), new AbortController().signal);
  await discard();
  const { step, totalBytes } = await volumes.origins.checkPutBack({ name, path }, signal);
  if (step === "done") return;
  const show = (doneBytes: number): void =>
    onProgress({ ...NO_RELEASE, volume: name, doneBytes, totalBytes });
  const staging = STAGING_PREFIX + newId(entropy);
  await volumes.origins.putBack({ name, path, staging, onProgress: show, signal }).finally(discard);
}
