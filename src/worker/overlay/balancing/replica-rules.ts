import { CONTAINER_TABLE } from "../container-rules.ts";

/** An interface that has its service's virtual IP instead of the task's address. */
export interface ReplicaInterface {
  readonly address: string;
  readonly prefixLength: number;
  readonly taskAddress: string;
}

/**
 * Returns rules for `containerScript` that keep the replica address off the overlay. The conntrack zone
 * makes a flow that began before these rules count as a new one.
 */
export function replicaRules(interfaces: readonly ReplicaInterface[]): readonly string[] {
  if (interfaces.length === 0) return [];
  const rules = interfaces.flatMap(({ address, prefixLength, taskAddress }) => {
    const toPeer = `oif != lo ip saddr ${address} ip daddr ${address}/${prefixLength}`;
    return [
      `early ${toPeer} ct original zone set 1`,
      `replica ${toPeer} snat ip to ${taskAddress}`,
      `routed_early ip daddr ${taskAddress} ct original zone set 1`,
      `routed_output ip daddr ${taskAddress} dnat ip to ${address}`,
      `output ip daddr ${taskAddress} dnat ip to ${address}`,
    ];
  });
  return [
    `add chain ${CONTAINER_TABLE} replica { type nat hook postrouting priority 90; }`,
    ...rules.map((rule) => `add rule ${CONTAINER_TABLE} ${rule}`),
  ];
}

/** Makes the container answer ARP for the task's address, which no interface lists. */
export function replicaRoute({ address, taskAddress }: ReplicaInterface): string {
  return `route replace local ${taskAddress} dev lo src ${address} table local`;
}

/** Returns the addresses that programs in the container see. */
export function interfaceAddresses(
  place: { readonly addresses: readonly string[]; readonly replica?: ReplicaInterface } | undefined,
): readonly string[] {
  const { addresses = [], replica } = place ?? {};
  return addresses.map((each) => (each === replica?.taskAddress ? replica.address : each));
}
