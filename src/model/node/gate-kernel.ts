/** Returns advice if the kernel is too old for the gate of a lease. `release` is that of `uname -r`. */
export function gateAdvice(release: string): string | undefined {
  const [, major, minor] = /^(\d+)\.(\d+)/.exec(release) ?? [];
  if (!(Number(major) < 5 || (Number(major) === 5 && Number(minor) < 16))) return undefined;
  return (
    `Linux ${major}.${minor} makes an automatic failover wait 15 s longer, and stops its database while the cluster has no leader: ` +
    "install 5.16 or newer, on Ubuntu 22.04 the package linux-generic-hwe-22.04"
  );
}
