import { internalLabel, label } from "../schema/label.ts";
import { TEXT, choice } from "../schema/value-types.ts";

/** The rows of `LABELS` that Skein writes itself. */
export const INTERNAL_LABELS = {
  createdBecause: internalLabel(
    "skein.created-because",
    "task",
    "Why the leader created the task; absent on a service's initial tasks",
  ),
  restartOf: internalLabel("skein.restart-of", "task", "ID of the ended task that it replaces"),
  stoppedBecause: internalLabel("skein.stopped-because", "task", "Why the leader stopped the task"),
  healthVerdict: internalLabel(
    "skein.health",
    "task",
    "The leader's verdict on a running task that fails its check or does not answer",
  ),
  watchedPorts: internalLabel(
    "skein.watched-ports",
    "task",
    "Routed ports on which the node notices unanswered requests",
  ),
  readiness: internalLabel(
    "skein.readiness",
    "task",
    "Requests that the node sends to a project's task, and the answers that let it run",
  ),
  excused: internalLabel("skein.excused", "task", "Why the task's exit uses no restart attempt"),
  startFirst: internalLabel(
    "skein.start-first",
    "task",
    "Present if the task may run beside its predecessor",
  ),
  pull: internalLabel(
    "skein.pull",
    "task",
    "State, spec version and error of the node's pull of the image that will replace this task's",
  ),
  replicaAddress: internalLabel(
    "skein.replica-address",
    "task",
    "Present if the task's interfaces get its service's virtual IPs",
  ),
  returnsTo: internalLabel(
    "skein.returns-to",
    "task",
    "ID of the node on which a volume command stopped the predecessor; it takes this task even while paused",
  ),
  requiredVolumes: internalLabel(
    "skein.required-volumes",
    "task",
    "Volumes that must exist on the task's node, separated by commas",
  ),
  requiredData: internalLabel(
    "skein.required-data",
    "task",
    "Identities of the data in those volumes, in the same order",
  ),
  newVolumesPool: internalLabel(
    "skein.new-volumes-pool",
    "task",
    "ID of the pool in which the node creates the task's new volumes",
  ),
  hold: label({
    key: "skein.hold",
    scopes: ["node"],
    type: choice("active", "pause", "drain"),
    description: "Present while a paused node is held; its availability before the hold",
  }),
  heldAddress: internalLabel(
    "skein.held-address",
    "node",
    "The address of a held manager, for the time in which it is no Raft member",
  ),
  reboot: internalLabel(
    "skein.reboot",
    "node",
    "Former boot ID, the time and the services that must stay up, until `node reboot` has finished",
  ),
  rebootFailure: internalLabel(
    "skein.reboot.failure",
    "node",
    "Reason why the leader cancelled a reboot's hold",
  ),
  rehearsal: internalLabel(
    "skein.rehearsal",
    "node",
    "Present from a restore of a copy that started no services, until the node becomes active",
  ),
  copy: internalLabel(
    "skein.copy",
    "node",
    "Address of a machine that started with a copy of the node's disk",
  ),
  login: internalLabel(
    "skein.ssh",
    "node",
    "Login from `node add`, for `upgrade` and `node reboot`",
  ),
  publicAddress: internalLabel(
    "skein.public-address",
    "node",
    "Public address at which `node add` reached a node that has a private one in the cluster",
  ),
  mayManage: internalLabel(
    "skein.may-manage",
    "node",
    "`true` if a later `node add` may promote the node, `false` after `--worker`",
  ),
  formerManagers: internalLabel(
    "skein.former-managers",
    "node",
    "Number of managers before `node replace` demoted the node",
  ),
  heldTask: internalLabel(
    "skein.held",
    "task",
    "ID of the task that a hold replaced with this one",
  ),
  heldAttempt: internalLabel(
    "skein.held.attempt",
    "task",
    "Number of this attempt to start a held task again on its node",
  ),
  oneOff: label({
    key: "skein.one-off",
    scopes: ["service"],
    type: choice("attached", "detached"),
    description: "Marks the job of `compose run`, which the leader removes automatically",
  }),
  stopped: internalLabel(
    "app.skein-compose.stopped",
    "service",
    "Replica count or schedule before `compose stop`",
  ),
  stopTimeout: label({
    key: "app.skein-compose.stop-timeout",
    scopes: ["service", "task"],
    type: TEXT,
    description: "Seconds of `compose stop --timeout`, which replace the grace period",
  }),
  containerName: internalLabel(
    "app.skein-compose.container-name",
    "service",
    "The `container_name`, by which `docker exec` finds the first replica",
  ),
  stackBase: label({
    key: "skein.stack.base",
    scopes: ["secret", "config"],
    type: TEXT,
    description: "Name before `stack deploy` rotated it; the stack's services may use this name",
  }),
  stackDigest: label({
    key: "skein.stack.digest",
    scopes: ["secret", "config"],
    type: TEXT,
    description: "Digest by which `stack deploy` detects changed content",
  }),
  // Earlier leaders warn of an unknown label with Skein's prefix, and refuse it from a deployer.
  composeService: internalLabel(
    "app.skein-compose.service",
    "service",
    "Name in the Compose files, on a service of `skein up`; its tasks behave as under Compose",
  ),
  movingVolumes: internalLabel(
    "skein.move-volumes",
    "node",
    "Present while the leader moves the node's volumes, before it drains the node",
  ),
  moveFailure: internalLabel(
    "skein.move-volumes.error",
    "node",
    "Why `--move-volumes` ended without draining the node",
  ),
  composeScript: internalLabel(
    "app.skein-compose.script",
    "service",
    "Present if a service of `skein up` may be a script; a failure early in its first run is not restarted",
  ),
  builtWithArgs: internalLabel(
    "app.skein-compose.built-with-args",
    "image",
    "Tag under which `compose build --build-arg` built it; `skein up` keeps it if it lacks those arguments",
  ),
  composeOomZero: internalLabel(
    "app.skein-compose.oom-score-zero",
    "service",
    "Present if a service of `skein up` has `oom_score_adj: 0`, which a spec cannot tell from no value",
  ),
  composePause: internalLabel(
    "app.skein-compose.pause",
    "service",
    "Present if a service of `skein up` has `failure_action: pause`, which a spec cannot tell from no value",
  ),
  composeVirtualIp: internalLabel(
    "app.skein-compose.virtual-ip",
    "service",
    "Present if a service of `skein up` has `endpoint_mode: vip`; peers see its tasks' own addresses",
  ),
  unreadImage: internalLabel(
    "app.skein-compose.unread-image",
    "service",
    "Present if `skein up` could not read which volumes a scheduled job's image declares",
  ),
  sentFiles: label({
    key: "skein.sent-files",
    scopes: ["container"],
    type: TEXT,
    description: "Digests of the directories that `skein up` has sent to the task's volumes",
  }),
  tiedPath: label({
    key: "skein.path.",
    suffix: { name: "NAME", pattern: /./ },
    scopes: ["node"],
    type: TEXT,
    description: "Path of the directory NAME, whose home is this node",
  }),
  version: internalLabel(
    "io.skein.version",
    "engine",
    "Always `0.1.0` on a Skein node, because constraints compare with it; absent on a Docker Engine",
  ),
  release: internalLabel("io.skein.release", "engine", "Version of skeind; absent in 0.1.0"),
  protocolLevel: internalLabel(
    "io.skein.protocol",
    "engine",
    "Protocol level, which stands for all features of a release; absent before 0.5.0",
  ),
  poweringOff: internalLabel(
    "io.skein.host.powering-off",
    "engine",
    "`true` if the host's shutdown is not a reboot",
  ),
  engineMissing: internalLabel(
    "io.skein.engine.missing",
    "engine",
    "Why the node cannot run tasks",
  ),
  dataPathAddress: internalLabel(
    "io.skein.networks.address",
    "engine",
    "IP address at which the node's tunnels end",
  ),
  networksMissing: internalLabel(
    "io.skein.networks.missing",
    "engine",
    "Why the node does not support overlay networks",
  ),
  firewallFlushed: internalLabel(
    "io.skein.networks.firewall-flushed",
    "engine",
    "`true` while the engine's iptables rules are gone",
  ),
  wireGuardKey: internalLabel("io.skein.networks.key", "engine", "WireGuard public key in base64"),
  encryptionMissing: internalLabel(
    "io.skein.networks.encryption.missing",
    "engine",
    "Why the node does not support encrypted networks",
  ),
  liveRestore: internalLabel(
    "io.skein.live-restore",
    "engine",
    "`false` if a restart of the engine stops its containers",
  ),
  rebootTime: internalLabel(
    "io.skein.reboot-time",
    "engine",
    "Time in UTC at which unattended upgrades reboot the host, or `now`",
  ),
  restartDue: internalLabel(
    "io.skein.restart-due",
    "engine",
    "A library that the daemon still uses, although an update has replaced it",
  ),
  localWebhook: internalLabel(
    "io.skein.board-webhook",
    "engine",
    "`true` if the daemon has a `board-webhook`",
  ),
  meshIpv6: internalLabel(
    "io.skein.networks.mesh-ipv6",
    "engine",
    "`true` if tasks have IPv6 addresses on the ingress network",
  ),
  ipv6Only: internalLabel(
    "io.skein.networks.ipv6-only",
    "engine",
    "`true` if the engine can create a bridge without IPv4",
  ),
  nodeRuntimes: internalLabel(
    "io.skein.containers.runtimes",
    "engine",
    "Runtimes of the engine, separated by commas",
  ),
  nodeDevices: internalLabel(
    "io.skein.containers.devices",
    "engine",
    "Entries of the host's /dev, separated by commas",
  ),
  proxyManaged: internalLabel("skein.proxy.managed", "service", "Marks the proxy's own service"),
  proxyProtecting: internalLabel(
    "skein.proxy.protecting",
    "service",
    "Replaces `skein.proxy.managed` while a route is protected, so that no older leader changes the proxy",
  ),
  proxyThumbprint: internalLabel(
    "skein.proxy.thumbprint",
    "container",
    "Thumbprint of the ACME account whose challenges the proxy answers",
  ),
  proxyReloadFailed: internalLabel(
    "skein.proxy.reload-failed",
    "container",
    "`true` in the task of a proxy that must be replaced, because it did not reload",
  ),
  proxyRevision: internalLabel(
    "skein.proxy.revision",
    "secret",
    "Digest of the image, constraints and networks that belong to a configuration of the proxy",
  ),
  pruneGuard: internalLabel(
    "io.skein.prune-guard",
    "container",
    "Marks a container that only keeps volumes mounted: its node's ID, or `volume:NAME`",
  ),
  owner: label({
    key: "io.skein.owner",
    scopes: ["container", "network"],
    type: TEXT,
    description: "ID of the node that created it, because several nodes may share an engine",
  }),
  linkedPath: internalLabel(
    "io.skein.directory",
    "volume",
    "Path of a directory with a home. The volume is only the node's record of it",
  ),
  pool: internalLabel(
    "io.skein.pool",
    "volume",
    "ID of the Btrfs pool that holds the files of a volume with a standby",
  ),
  formerIdentity: internalLabel(
    "io.skein.former-identity",
    "volume",
    "Identities of the data after and before it was moved into or out of a pool",
  ),
  staging: internalLabel(
    "io.skein.staging",
    "volume",
    "Name of the temporary volume that received the data. While that exists, this volume is incomplete",
  ),
  nameservers: internalLabel(
    "io.skein.nameservers",
    "container",
    "Nameservers of the task's spec, to which the node forwards queries",
  ),
  networkMode: internalLabel(
    "io.skein.network-mode",
    "container",
    "`ID=NAME` if the user gave `NetworkMode` as an ID",
  ),
  // The engine rejects labels on a network together with `ConfigFrom`.
  createdNetwork: label({
    key: "io.skein.created-network.",
    suffix: { name: "NAME", pattern: /./ },
    scopes: ["container"],
    type: TEXT,
    description: "Present if Skein created the node-local network NAME",
  }),
  swarmNetwork: internalLabel(
    "io.skein.network",
    "network",
    "On an engine's bridge: ID of its swarm network",
  ),
  taskAddress: internalLabel(
    "io.skein.task-address",
    "endpointOption",
    "The task's address on the overlay, if the endpoint has its service's virtual IP",
  ),
  reserved: internalLabel(
    "io.skein.reserved",
    "endpointOption",
    "Marks reserved addresses, and lists the `IPAMConfig` fields that the managers chose",
  ),
};
