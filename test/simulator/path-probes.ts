// Simulated nodes have no overlay. The real monitor probes as if they all shared one network.

import { serves } from "../../src/model/node/condition.ts";
import type { Member } from "../../src/node/membership/member.ts";
import { untilAborted } from "../../src/system/async/deadline.ts";
import { PathMonitor, type PathProber } from "../../src/worker/network/paths/path-monitor.ts";
import type { Path } from "../../src/worker/overlay/failures/paths.ts";
import { GATEWAY_PORT } from "../../src/worker/overlay/failures/probed-peers.ts";
import { chance } from "../support/random.ts";
import type { SimCluster } from "./cluster.ts";
import type { Traffic } from "./links.ts";
import type { SimProcess } from "./process.ts";

const MTU = 1450;
const VXLAN_PORT = 4789;
/** Stands for the stream of overlay changes. */
const UPDATE_MS = 1000;

/** Probes the other machines until the daemon `process` dies. */
export function probePaths(cluster: SimCluster, process: SimProcess, member: Member): void {
  const { clock, log, host } = process;
  let paths: readonly Path[] = [];
  const monitor = new PathMonitor({
    clock,
    log,
    prober: proberOf(cluster, process),
    paths: () => paths,
    symptoms: member.symptoms,
    onChange: () => undefined,
    onLost: () => undefined,
  });
  const update = (): void => {
    monitor.setHasLeader(member.hasSession);
    if (member.hasSession && cluster.leader) paths = pathsFrom(cluster, host);
    monitor.invalidate();
    clock.after(UPDATE_MS, update);
  };
  update();
  void monitor.run(new AbortController().signal);
}

function pathsFrom(cluster: SimCluster, source: string): readonly Path[] {
  return cluster.members.flatMap((machine) => {
    const { name: address, engine } = machine;
    const node = cluster.view((tx) => tx.nodes.get(cluster.nodeIdOf(machine)));
    if (!node || address === source) return [];
    return {
      nodeId: node.id,
      port: VXLAN_PORT,
      source,
      address,
      mtu: MTU,
      targets: [{ address, port: GATEWAY_PORT }],
      hasTasks: engine.running.length > 0,
      isDown: !serves(node),
      isTrusted: false,
    };
  });
}

function proberOf(cluster: SimCluster, { host, sim, incarnation }: SimProcess): PathProber {
  const { links } = cluster.network;
  const prng = sim.fork(`probes ${host}#${incarnation}`);
  const arrives = (from: string, to: string, traffic: Traffic): boolean =>
    links.passes(from, to, traffic) && !chance(prng, links.options.lossProbability);
  const returns = (peer: string, traffic: Traffic): boolean =>
    arrives(host, peer, traffic) && arrives(peer, host, traffic);
  return {
    async echo({ address }, fullBytes, signal) {
      const { isRunning, checksHost } = cluster.machine(address);
      const answers = isRunning && checksHost;
      const small = answers && returns(address, "data");
      const full = answers && returns(address, fullBytes > 0 ? "fullSize" : "data");
      if (!small || !full) await untilAborted(signal);
      return { small, full, mtu: small || full ? MTU : 0 };
    },
    isReachable: async ({ address }) => returns(address, "data"),
  };
}
