/** Facts that a copy of a disk does not take to another machine. Each is empty if it is unknown. */
export interface MachineIdentity {
  /** From the firmware or the hypervisor. */
  readonly hardware: string;
  /** From `/etc/machine-id`, which only some ways of cloning replace. */
  readonly system: string;
  /** The advertised IP address. */
  readonly address: string;
  /** MAC address of the interface that has `address`. */
  readonly mac: string;
}

const FACTS = ["hardware", "system", "address", "mac"] as const;
type Fact = (typeof FACTS)[number];

export function isMachineIdentity(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  return FACTS.every((fact) => typeof Reflect.get(value, fact) === "string");
}

/**
 * A reboot may change the address (DHCP), the MAC address (bridges, containers) or the system's ID
 * (a read-only root). Equal hardware alone proves nothing, because containers share their host's.
 */
export function isOtherMachine(before: MachineIdentity, now: MachineIdentity): boolean {
  const isSame = (fact: Fact): boolean => now[fact] !== "" && now[fact] === before[fact];
  const differs = (fact: Fact): boolean => now[fact] !== "" && before[fact] !== "" && !isSame(fact);
  return (
    differs("hardware") ||
    (differs("system") && !(isSame("hardware") && isSame("mac"))) ||
    (differs("address") && !isSame("mac"))
  );
}

/** Keeps the facts that cannot be read now, as before the network is up. */
export function updatedIdentity(before: MachineIdentity, now: MachineIdentity): MachineIdentity {
  return {
    hardware: now.hardware || before.hardware,
    system: now.system || before.system,
    address: now.address,
    mac: now.mac || before.mac,
  };
}
