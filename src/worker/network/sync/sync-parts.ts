import { Condition } from "../../../system/async/condition.ts";
import { BalancerBatch } from "../../overlay/balancing/balancer-batch.ts";
import { OverlayPlan } from "../../overlay/overlay-plan.ts";
import { ConnectionResetter } from "../connection-resetter.ts";
import { DnsSync } from "../dns/dns-sync.ts";
import { InterimDns } from "../dns/interim-dns.ts";
import { PendingNames } from "../dns/pending-names.ts";
import { ReplyRouteSync } from "../links/reply-route-sync.ts";
import { PeerWatch } from "../paths/peer-watch.ts";
import { PublishedPorts } from "../published-ports.ts";
import { ChangeQueue } from "./change-queue.ts";
import { ConntrackCleaner } from "./conntrack-cleaner.ts";
import { ContainerFinder } from "./container-finder.ts";
import { LinkSync } from "./link-sync.ts";
import { MeshSync } from "./mesh-sync.ts";
import { NetworkWaits } from "./network-waits.ts";
import type { NodeNetworksDeps } from "./node-networks-deps.ts";
import { Repairs } from "./repairs.ts";
import { RulesSync } from "./rules-sync.ts";
import { SavedOverlays } from "./saved-overlays.ts";
import { SubnetGuard } from "./subnet-guard.ts";
import { WireGuardSync } from "./wireguard-sync.ts";

/** The state of a node's networks, which `NodeNetworks` and `SyncLoop` share. */
export class SyncParts {
  /** Notified after each pass, and whenever the queue is drained. */
  readonly condition = new Condition();
  readonly queue = new ChangeQueue();
  readonly pendingNames = new PendingNames();
  readonly plan: OverlayPlan;
  readonly repairs: Repairs;
  readonly wireGuard: WireGuardSync;
  readonly saved: SavedOverlays;
  readonly rules: RulesSync;
  readonly balancers: BalancerBatch;
  readonly conntrack: ConntrackCleaner;
  readonly guard: SubnetGuard;
  readonly links: LinkSync;
  readonly mesh: MeshSync;
  readonly dns: DnsSync;
  readonly interimDns: InterimDns;
  readonly finder: ContainerFinder;
  readonly readiness: NetworkWaits;
  readonly ports: PublishedPorts;
  readonly resetter: ConnectionResetter;
  readonly replies: ReplyRouteSync;
  readonly peers: PeerWatch;

  constructor(deps: NodeNetworksDeps, managers: () => readonly string[], requestPass: () => void) {
    const { kernel, engine, clock, log, nodeId } = deps;
    this.plan = new OverlayPlan(nodeId);
    this.repairs = new Repairs(log);
    const { plan, repairs, condition, queue } = this;
    const common = { ...deps, plan, repairs, alias: `skein ${nodeId}` };
    this.wireGuard = new WireGuardSync(common);
    this.saved = new SavedOverlays(common);
    this.rules = new RulesSync(kernel, repairs);
    this.balancers = new BalancerBatch(plan);
    this.conntrack = new ConntrackCleaner(kernel, log);
    this.guard = new SubnetGuard({ kernel, engine, log, managers });
    const { rules, guard, wireGuard } = this;
    this.links = new LinkSync({
      ...common,
      nodeAddress: this.saved.nodeAddress,
      guard,
      wireGuard,
      onConflictsChanged: requestPass,
    });
    this.mesh = new MeshSync(kernel, repairs, log, nodeId);
    this.dns = new DnsSync(deps, repairs);
    this.interimDns = new InterimDns(deps, this.dns, rules);
    this.finder = new ContainerFinder({ engine, clock, log, onFound: requestPass });
    this.ports = new PublishedPorts({ ...common, mesh: this.mesh });
    this.resetter = new ConnectionResetter({ ...common, rules });
    this.replies = new ReplyRouteSync({ ...common, rules });
    const { links, resetter } = this;
    this.readiness = new NetworkWaits({ condition, up: links.up, queue, guard, names: plan.names });
    this.peers = new PeerWatch({ ...common, links, queue, resetter, onChange: requestPass });
  }

  /** False until a manager or the saved state has delivered one. */
  get hasPlan(): boolean {
    return this.queue.takenStream !== undefined;
  }
}
