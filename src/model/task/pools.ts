// A pool is a Btrfs file system in a reserved file. It holds the volumes that share a standby, or their copy.

/** On tmpfs, so that a volume's path is missing, and never empty, until its pool is mounted. */
export const POOL_MOUNTS = "/run/skein-pools";
/** Starts the names of the pools' files, which lie beside the engine's volumes. */
export const POOL_FILE_PREFIX = "skein-pool-";

export function isPoolId(id: string): boolean {
  return /^[a-z0-9]{1,40}$/.test(id);
}

/** Returns the directory with a volume's files and labels. */
export function pooledDirectory(poolId: string, name: string): string {
  return `${POOL_MOUNTS}/${poolId}/live/${name}`;
}

/** Returns the directory that the engine binds for a volume in a pool. */
export function pooledPath(poolId: string, name: string): string {
  return `${pooledDirectory(poolId, name)}/data`;
}
