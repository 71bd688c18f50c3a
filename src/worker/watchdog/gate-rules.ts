// The gate drops a container's packets, except on loopback, unless one chosen element of a set exists.
// Each element is a timer, which the kernel removes. A timer is chosen only after it was started, and
// its key is never used again. So a script that runs late cannot keep the gate open for longer.

/** The first covers every interface, also a later one. The second covers packet sockets. */
const [IP_TABLE, DEVICE_TABLE] = ["inet skein_gate", "netdev skein_gate"];
const TABLES = [IP_TABLE, DEVICE_TABLE];

export interface GateTimer {
  readonly key: number;
  readonly ms: number;
}

/**
 * Sends all packets through the gate, which is open until `followScript` runs. Kernels differ in
 * whether a device's chain can be declared twice, so `id` must be new. The egress hook needs Linux 5.16.
 */
export function hookScript(devices: readonly string[], id: number): readonly string[] {
  const hooks = [
    [IP_TABLE, "prerouting", "iif != lo"],
    [IP_TABLE, "postrouting", "oif != lo"],
    ...devices.map((device) => [DEVICE_TABLE, `egress device "${device}"`, ""] as const),
  ] as const;
  return [
    ...TABLES.flatMap((table) => [
      `add table ${table}`,
      `add set ${table} timers { type mark; flags timeout; }`,
      `add chain ${table} gate`,
      // Fails on a host that could not run `followScript`.
      `add chain ${table} probe`,
      `add rule ${table} probe ${dropUnless(id)}`,
    ]),
    ...hooks.flatMap(([table, hook, match], at) => [
      `add chain ${table} hook_${id}_${at} { type filter hook ${hook} priority -400; }`,
      `add rule ${table} hook_${id}_${at} ${match} jump gate`,
    ]),
  ];
}

export function startScript(timers: readonly GateTimer[]): readonly string[] {
  const elements = timers.map(
    ({ key, ms }) => `${key} timeout ${Math.floor(ms / 1000)}s${ms % 1000}ms`,
  );
  return TABLES.map((table) => `create element ${table} timers { ${elements.join(", ")} }`);
}

/** Keeps the gate open until this timer ends. */
export function followScript(key: number): readonly string[] {
  return TABLES.flatMap((table) => [
    `flush chain ${table} gate`,
    `add rule ${table} gate ${dropUnless(key)}`,
  ]);
}

/** nft cannot look up a constant, so the rule computes it. */
function dropUnless(key: number): string {
  return `meta mark & 0 | ${key} != @timers drop`;
}
