import type { Directory } from "../../../../model/labels/schema/volume-types.ts";
import { isInside } from "../../../../model/task/directories.ts";
import { convertedNames, directoryNameOf } from "../../../../model/task/origins.ts";
import { localRootOf, type ClusterData, type HostPath, type PathCluster } from "../up/host-path.ts";
import type { PathRecord } from "../up/path-records.ts";

/** Returns the volume that has a directory's current data. In a new cluster, neither has a home yet. */
export function convertedVolumeOf(name: string, { data }: PathCluster): string | undefined {
  const isUnknown = (data.get(name)?.directory ?? "") === "";
  return convertedNames(name).find(
    (each) => data.has(each) && (isUnknown || data.get(each)?.hasHome === true),
  );
}

/** Lists each converted volume as its directory too, so that paths are laid out alike with and without a standby. */
export function withConvertedData(
  cluster: PathCluster,
  paths: readonly HostPath[],
  recorded: readonly PathRecord[],
): PathCluster {
  const data = new Map<string, ClusterData>(cluster.data);
  // The link has moved with the project's folder, so it has the last word.
  for (const path of paths.toSorted(
    (a, b) => Number(a.isMoved === true) - Number(b.isMoved === true),
  )) {
    for (const ancestor of path.ancestry) {
      const convertedTo = convertedVolumeOf(ancestor.name, cluster);
      if (convertedTo === undefined) continue;
      const local =
        cluster.isOnNode || path.relative === undefined ? localRootOf(path, ancestor) : undefined;
      const origin = recorded.find(({ name }) => name === convertedTo)?.source;
      const directory = origin && !(path.isMoved && cluster.isOnNode) ? origin : local;
      const { nodeIds = [] } = cluster.data.get(convertedTo) ?? {};
      data.set(ancestor.name, { nodeIds, isMounted: true, directory, convertedTo });
    }
  }
  return { ...cluster, data };
}

/** A mount of a converted path's parent would show the broken link in place of the data. */
export function enclosureProblem(
  mounted: ReadonlyMap<string, Directory>,
  recorded: readonly PathRecord[],
  { data }: PathCluster,
): string | undefined {
  for (const { name, source } of recorded) {
    const directory = directoryNameOf(name);
    if (directory === undefined || data.get(name)?.hasHome !== true) continue;
    const parent = [...mounted.values()].find(
      ({ path }) => path !== source && isInside(source, path),
    );
    if (parent && !mounted.has(name) && !mounted.has(directory))
      return `${parent.path} would lack ${source}, whose data is in volume ${name}. Nothing was changed. First run "skein up" with the former mount and with history: off and no standby in x-skein, which returns the data`;
  }
  return undefined;
}
