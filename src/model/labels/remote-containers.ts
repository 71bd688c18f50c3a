/**
 * The value `off` stops managers from accessing containers on other nodes. It applies to all nodes
 * in the cluster spec, or to one node in that node's description.
 */
export const REMOTE_CONTAINERS_LABEL = "skein.remote-containers";

export function forbidsRemoteContainers(labels: Readonly<Record<string, string>>): boolean {
  return labels[REMOTE_CONTAINERS_LABEL] === "off";
}
