import { OperationalError, ignoreNotFound } from "../../../base/errors.ts";
import { Mount_Type, type Task } from "../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { mountsOf } from "../../../model/task/named-volumes.ts";
import type { DockerHttp } from "../docker/docker-http.ts";
import { containerSpecOf } from "../engine.ts";
import { poolOf } from "../volumes/volume-fields.ts";

/** Applies the rules for a deployer's task that need the engine. Throws `notFound` without the image. */
export async function checkConfinedTask(
  http: DockerHttp,
  task: Task,
  signal: AbortSignal,
): Promise<void> {
  if (!LABELS.confined.isSet(task.serviceAnnotations.labels)) return;
  await checkVolumes(http, task, signal);
  // A container inherits its image's labels, and this node would act on them.
  const { image } = containerSpecOf(task);
  const found = await http.call({ path: `/images/${encodeURIComponent(image)}/json` }, signal);
  const key = Object.keys(found.at("Config", "Labels").fields()).find((each) =>
    /^(io\.)?skein\./.test(each),
  );
  if (key === undefined) return;
  throw new OperationalError(
    "failedPrecondition",
    `Cannot run ${image} for a deployer: it has the label ${key}. Build it without that label`,
  );
}

/**
 * Refuses a deployer's task if one of its volumes exists with options or for another stack. An engine
 * mounts an existing volume as it is, even if it binds a path of the host, and only this node knows.
 */
async function checkVolumes(http: DockerHttp, task: Task, signal: AbortSignal): Promise<void> {
  const { labels } = task.serviceAnnotations;
  const shared = (LABELS.confined.read(labels) ?? "").replaceAll(
    "{{.Task.Slot}}",
    String(task.slot || task.nodeId),
  );
  const stack = labels[STACK_LABEL] ?? "";
  for (const { type, source } of mountsOf(task.spec)) {
    if (type !== Mount_Type.VOLUME || source === "" || shared.split(",").includes(source)) continue;
    const path = `/volumes/${encodeURIComponent(source)}`;
    const volume = await http.call({ path }, signal).catch(ignoreNotFound);
    if (!volume) continue;
    const labelOf = (key: string): string => volume.at("Labels").at(key).text();
    const owner = labelOf(STACK_LABEL) || labelOf("com.docker.compose.project") || stack;
    const isPlain =
      volume.at("Driver").text() === "local" &&
      (volume.at("Options").at("device").text() === "" || poolOf(volume) !== "");
    if (isPlain && owner === stack) continue;
    throw new OperationalError(
      "failedPrecondition",
      `Cannot mount ${source} for a deployer: it ${isPlain ? `belongs to ${owner}` : "has a driver or a device"}. ` +
        `An admin can add volume:${source} to the swarm's label ${LABELS.share.key}${stack}, or remove the service's label ${LABELS.confined.key}`,
    );
  }
}
