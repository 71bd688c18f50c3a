/**
 * The value `off` stops managers from accessing containers on other nodes. It applies to all nodes
 * in the cluster spec, or to one node in that node's description.
 */
export const REMOTE_CONTAINERS_LABEL = "skein.remote-containers";

/** Earlier releases stored any value. Those that do not clearly mean "on" forbid access. */
const ALLOWING = /^(?:on|true|yes|1|enabled?|allow(?:ed)?)$/i;

export function forbidsRemoteContainers(labels: Readonly<Record<string, string>>): boolean {
  return !ALLOWING.test(labels[REMOTE_CONTAINERS_LABEL] ?? "on");
}
