import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";
import type { TaskSpec, VolumeCopy, VolumeSummary } from "../../../../model/generated/types.ts";
import { isInside } from "../../../../model/task/directories.ts";
import { directoryNameOf } from "../../../../model/task/origins.ts";
import { homeOf, listVolumes } from "../../../volumes/cli/volume-client.ts";
import { parseRecords } from "../../core/up/path-records.ts";
import { sourcesOf } from "../../core/up/source-changes.ts";
import type { HeldProject } from "./held-project.ts";
import { formerSpecs } from "./former-specs.ts";
import { isAmong } from "../../core/project/volume-names.ts";

/** A volume or directory of a project, with its home. */
export interface ProjectData extends VolumeSummary {
  readonly home: VolumeCopy;
  /** The path of a converted volume, or "". */
  readonly origin: string;
}

export interface ProjectStorage {
  readonly data: readonly ProjectData[];
  /** The mounts of each service, also of a removed one. */
  readonly specs: ReadonlyMap<string, TaskSpec | undefined>;
}

export async function readProjectStorage(
  context: CommandContext,
  held: HeldProject,
  stack: string,
  existing: readonly Service[],
): Promise<ProjectStorage> {
  const { volumes = [], paths = {}, removed = [] } = held.record ?? {};
  const keys = existing.length > 0 ? [] : removed.map(({ service }) => service);
  const specs = await formerSpecs(context, stack, keys, { existing, held });
  const records = parseRecords(paths);
  const names = new Set(
    [...specs]
      .flatMap(([key, spec]) => (spec ? [...sourcesOf(stack, key, spec).values()] : []))
      .map(({ name }) => name)
      .concat([...volumes, ...records].map(({ name }) => name)),
  );
  const all = (await listVolumes(context.client)).flatMap((volume) => {
    const home = homeOf(volume);
    const record = directoryNameOf(volume.name) && records.find(({ name }) => name === volume.name);
    return home && isAmong(names, volume.name)
      ? { ...volume, home, origin: record ? record.source : "" }
      : [];
  });
  const isPart = ({ path, home }: ProjectData): boolean =>
    all.some(
      (other) =>
        ![path, ""].includes(other.path) &&
        other.home.nodeId === home.nodeId &&
        isInside(path, other.path),
    );
  return { specs, data: all.filter((each) => each.path === "" || !isPart(each)) };
}

export function isPooled({ standby, history }: VolumeSummary): boolean {
  return (standby ?? history) !== undefined;
}

export function dataText({ name, path, origin }: ProjectData): string {
  return path || (origin === "" ? `volume ${name}` : `${origin} (in volume ${name})`);
}

/** Says where `down` has left the data. */
export function reportData({ stdout }: CommandContext, data: readonly ProjectData[]): void {
  const present = data.filter(({ home }) => home.role === "home");
  if (present.length === 0) return;
  const lines = present.map((each) => `  ${dataText(each)} on ${each.home.hostname}`);
  const advice = 'Before "docker compose up", run "skein down --to-compose HOST".';
  writeLines(stdout, ["The data stays for the next deployment:", ...lines, advice]);
}
