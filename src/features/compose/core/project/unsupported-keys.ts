const CPU_HINT =
  "use cpus to limit the service, or deploy.resources.reservations.cpus to reserve CPUs";

/** Service keys that cannot work on a cluster, each with an alternative. */
export const UNSUPPORTED_KEYS = {
  annotations: "use labels",
  blkio_config: "limit the disk on the nodes, for example with systemd's IOWeight",
  cgroup: "use cgroup_parent, or mount /sys/fs/cgroup",
  cpu_count: CPU_HINT,
  cpu_percent: CPU_HINT,
  cpu_rt_period: CPU_HINT,
  cpu_rt_runtime: CPU_HINT,
  cpu_shares: CPU_HINT,
  cpuset: CPU_HINT,
  device_cgroup_rules: "list the devices under devices",
  domainname: "write the full name in hostname",
  external_links: "join the other service's network with external: true, and use its name",
  mac_address: "addresses are assigned by the cluster. Remove it, or use network_mode: host",
  models: "run the model as a separate service",
  oom_kill_disable: "use oom_score_adj",
  provider: "run it as a separate service",
  storage_opt: "keep large data in a volume",
  use_api_socket: "mount /var/run/docker.sock under volumes",
  uts: 'set hostname to "{{.Node.Hostname}}"',
  volume_driver: "name the driver in the top-level volumes",
  volumes_from: "name the volume in the top-level volumes, and mount it in each service",
};
