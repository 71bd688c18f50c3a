// A mark is a file beside the volume's data directory. Containers do not see it, and `volume rm` deletes it.
// It is empty, or has the ID of the only node for which the data is not superseded.

import { open, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";

export async function isSuperseded(directory: string, nodeId: string): Promise<boolean> {
  const exemptId = await readMark(directory);
  return exemptId !== undefined && exemptId !== nodeId;
}

/** Returns undefined without a mark. */
export function readMark(directory: string): Promise<string | undefined> {
  return readFile(markPath(directory), "utf8").catch(() => undefined);
}

/** Without `exemptId`, removes the mark. */
export async function writeMark(directory: string, exemptId: string | undefined): Promise<void> {
  const path = markPath(directory);
  if (exemptId === undefined) await rm(path, { force: true });
  else await writeFile(path, exemptId, { flush: true });
  const parent = await open(dirname(path));
  await parent.sync().finally(() => parent.close());
}

function markPath(directory: string): string {
  return join(dirname(directory), "skein-superseded");
}
