import { Mount_Type, type Mount, type ServiceSpec } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";
import { directoriesOf, hostPathOf, isInside } from "../task/directories.ts";

/**
 * Points a released spec at the present paths of its directories, by name. After the project's folder
 * was copied or moved, the old path has outdated data or none.
 */
export function withCurrentPaths(
  spec: ServiceSpec,
  pathOf: (name: string) => string | undefined,
): ServiceSpec {
  const { container } = spec.task;
  const directories = directoriesOf(spec.task).map(({ name, path }) => ({
    name,
    from: path,
    to: pathOf(name) ?? path,
  }));
  if (!container || directories.every(({ from, to }) => from === to)) return spec;
  const mounts = container.mounts.map((mount) => {
    const path = hostPathOf(mount) ?? "";
    const moved = directories.find(({ from }) => isInside(path, from));
    return moved ? withHostPath(mount, moved.to + path.slice(moved.from.length)) : mount;
  });
  const paths = Object.fromEntries(directories.map(({ name, to }) => [name, to]));
  const labels = { ...container.labels, [LABELS.directories.key]: JSON.stringify(paths) };
  return { ...spec, task: { ...spec.task, container: { ...container, mounts, labels } } };
}

function withHostPath(mount: Mount, path: string): Mount {
  const { type, volumeOptions: volume } = mount;
  if (type === Mount_Type.BIND || !volume?.driverConfig) return { ...mount, source: path };
  const options = { ...volume.driverConfig.options, device: path };
  return {
    ...mount,
    volumeOptions: { ...volume, driverConfig: { ...volume.driverConfig, options } },
  };
}
