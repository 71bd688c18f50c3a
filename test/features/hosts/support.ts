import type { Node, NodeSpec } from "../../../src/cli/engine-api/node.ts";
import { parseFacts, type HostFacts } from "../../../src/features/hosts/core/host-facts.ts";

export const META = { Version: {}, CreatedAt: "", UpdatedAt: "" };
export const OLD = "0.2.0+20260101000000.ffffffff";
export const NEW = "0.10.0+20260202000000.0123abcd.dirty";
export const PACKAGES = {
  path: "dist",
  files: [
    "SHA256SUMS",
    `skein_${NEW}_amd64.deb`,
    `skein_${OLD}_amd64.deb`,
    `skein_${OLD}_arm64.deb`,
  ],
};

/** Returns the facts of a fresh Debian host. */
export function facts(hostname: string, fields: Partial<HostFacts> = {}): HostFacts {
  const addresses = [{ name: "eth0", address: "10.0.0.9" }];
  return {
    ...parseFacts(""),
    hostname,
    system: "Debian",
    hasSystemd: true,
    architecture: "amd64",
    addresses,
    ...fields,
  };
}

export function node(
  name: string,
  role: "leader" | "follower" | "lost" | "worker",
  spec: NodeSpec = {},
): Node {
  return {
    ...META,
    ID: name,
    Spec: {
      Role: role === "worker" ? role : "manager",
      Availability: "active",
      Labels: {},
      ...spec,
    },
    Description: { Hostname: name, Engine: { Labels: { "io.skein.version": "0.1.0" } } },
    Status: { State: role === "lost" ? "down" : "ready", Addr: "10.0.0.1" },
    ...(role !== "worker" && {
      ManagerStatus: {
        Leader: role === "leader",
        Reachability: role === "lost" ? "unreachable" : "reachable",
        Addr: "10.0.0.1:2377",
      },
    }),
  };
}
