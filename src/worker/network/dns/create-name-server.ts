import type { Clock } from "../../../system/clock.ts";
import type { Entropy } from "../../../system/entropy.ts";
import type { Log } from "../../../system/log.ts";
import { LISTEN_PORTS } from "../../overlay/dns/dns-redirect.ts";
import type { NodeNetworks } from "../sync/node-networks.ts";
import { DnsForwarder } from "./dns-forwarder.ts";
import { NameServer } from "./name-server.ts";

const RESOLV_CONF = "/etc/resolv.conf";

/** Creates the DNS server of a node. `networks` is first called when a query arrives. */
export function createNameServer(
  { clock, entropy, log }: { readonly clock: Clock; readonly entropy: Entropy; readonly log: Log },
  networks: () => NodeNetworks,
): NameServer {
  return new NameServer({
    clock,
    log,
    ports: LISTEN_PORTS,
    names: () => networks().names,
    knownClient: (networkId, address) => networks().knownClient(networkId, address),
    canAnswer: (addresses) => networks().canAnswer(addresses),
    asker: (networkId, address, signal) => networks().identifyClient(networkId, address, signal),
    mayTell: (addresses, signal) => networks().waitUntilAnswerable(addresses, signal),
    fallback: (...query) => networks().resolveFor(...query),
    answerPeer: (networkId, address, message) =>
      networks().peers.answer(networkId, address, message),
    forwarder: new DnsForwarder({ clock, entropy, resolvConf: RESOLV_CONF }),
  });
}
