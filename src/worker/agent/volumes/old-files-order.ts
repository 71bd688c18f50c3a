import { OperationalError } from "../../../base/errors.ts";
import {
  makeVolumeFacts,
  type VolumeOrder,
  type VolumeReply,
} from "../../../model/generated/types.ts";
import type { EngineVolumes } from "../../engine/engine.ts";

interface OldFilesCall {
  readonly volumes: EngineVolumes;
  readonly order: VolumeOrder;
  readonly signal: AbortSignal;
}

/** Lists the old files of directories, or deletes those at one path. */
export async function* oldFilesOrder({
  volumes,
  order,
  signal,
}: OldFilesCall): AsyncGenerator<Partial<VolumeReply>, void> {
  const oldFiles = volumes.origins?.oldFiles;
  if (!oldFiles) return;
  const found = await oldFiles.list(order.names, signal);
  if (order.action === "remove-old-files") {
    if (found.some(({ path }) => path === order.path)) return oldFiles.remove(order.path, signal);
    throw new OperationalError("failedPrecondition", `it has no old files at ${order.path}`);
  }
  for (const { name, path } of found) yield { facts: makeVolumeFacts({ name, keptAs: path }) };
  for (const { name, path } of order.onlySizes ? found : []) {
    const bytes = await oldFiles.measure(path, signal);
    yield { facts: makeVolumeFacts({ name, keptAs: path, bytes }) };
  }
}
