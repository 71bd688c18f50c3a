import { CONTAINERS, type Exception } from "./table.ts";

/** Cells in which Docker's swarm mode differs, as measured by `docker-swarm.long.test.ts`. */
export const DOCKER_DIFFERENCES: readonly Exception[] = [
  {
    cells: [{ source: ["host"], target: ["task", "ingressTask", "internalTask"] }],
    are: "closed",
    text: "**A node reaches the tasks on its networks.** On Docker it does not, because overlays are in separate namespaces. Skein's overlays are bridges of the host, because its daemon must connect to tasks, for example to check that they answer.",
  },
  {
    cells: [{ target: ["gateway"], placement: ["other"] }],
    are: "closed",
    text: "**Nodes have an address on each overlay.** A task's gateway is its own node's address there, and it reaches those of the other nodes too. Docker's nodes have none, so the gateway is an address on the local bridge `docker_gwbridge`.",
  },
  {
    cells: [{ source: ["target"], target: ["ingressTask", "ingressVip"] }],
    are: "closed",
    text: "**A task reaches itself through its `ingress` addresses.** Docker blocks this. The packets never leave the container.",
  },
  {
    cells: [{ port: ["mesh"], family: [6] }],
    are: "closed",
    text: "**The routing mesh serves IPv6 clients.** Docker's serves only IPv4.",
  },
  {
    cells: [
      {
        source: [...CONTAINERS, "internal"],
        family: [6],
        port: ["published", "unpublished", "mesh", "host-mode", "host"],
      },
      { target: ["serviceName", "tasksName", "internalName"], family: [6] },
    ],
    are: "closed",
    text: "**Tasks have IPv6 on overlays with `--ipv6`.** On such overlays of Docker, tasks on different nodes got the same address and some failed to start. Docker was therefore measured with IPv4 overlays, on which tasks have no IPv6.",
  },
];
