import { internalLabel } from "../schema/label.ts";

/** Rows of `LABELS` that announce features of releases before 0.5.0. Later features have a protocol level. */
export const RELEASED_FEATURE_LABELS = {
  portAddresses: internalLabel(
    "io.skein.ports.addresses",
    "engine",
    "`true` if the node can publish ports on chosen addresses",
  ),
  oneOffSupport: internalLabel(
    "io.skein.jobs.one-off",
    "engine",
    "`true` if the node runs the jobs of `compose run` and, as a manager, removes them",
  ),
  stopTimeoutSupport: internalLabel(
    "io.skein.stop-timeout",
    "engine",
    "`true` if the node applies the `--timeout` of `compose stop` and `down`",
  ),
  sharedPorts: internalLabel(
    "io.skein.ports.shared",
    "engine",
    "`true` if the node serves one port for several services, on different addresses",
  ),
  earlyPulls: internalLabel(
    "io.skein.pulls.early",
    "engine",
    "`true` if the node pulls an update's image before its tasks are replaced",
  ),
  canarySupport: internalLabel(
    "io.skein.updates.canary",
    "engine",
    "`true` if the node, as a manager, pauses updates at their canary",
  ),
  volumeHomes: internalLabel(
    "io.skein.volumes.homes",
    "engine",
    "`true` if the node lists its volumes and, as a manager, keeps tasks with them",
  ),
  dataGroups: internalLabel(
    "io.skein.volumes.groups",
    "engine",
    "`true` if the node lists its directories and, as a manager, gives them and groups of volumes a home",
  ),
  standbySupport: internalLabel(
    "io.skein.volumes.standby",
    "engine",
    "`true` if the node keeps volumes in pools and, as a manager, copies them to a standby",
  ),
  leases: internalLabel(
    "io.skein.tasks.leases",
    "engine",
    "`true` if the node runs at-most-one tasks only with a lease and, as a manager, grants leases",
  ),
  containerOptions: internalLabel(
    "io.skein.containers.options",
    "engine",
    "`true` if the node applies container options and, as a manager, places their tasks",
  ),
  imageStore: internalLabel(
    "io.skein.images.store",
    "engine",
    "`true` if the node pulls from the cluster's image store and, as a manager, keeps a copy of it",
  ),
  proxySupport: internalLabel(
    "io.skein.proxy",
    "engine",
    "`true` if the node, as a manager, maintains the HTTPS proxy",
  ),
  routeSettingsSupport: internalLabel(
    "io.skein.proxy.settings",
    "engine",
    "`true` if the node, as a manager, applies the settings for routes and load balancers",
  ),
  backupSupport: internalLabel(
    "io.skein.backups",
    "engine",
    "`true` if the node can back up and restore volumes",
  ),
  tokenSupport: internalLabel(
    "io.skein.access.tokens",
    "engine",
    "`true` if the node, as a manager, supports API tokens",
  ),
};
