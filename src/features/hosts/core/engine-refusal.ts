import type { HostFacts } from "./host-facts.ts";

const THEN_APT = "This command then installs Docker from apt";

/** Says why the host's Docker can be neither used nor installed. */
export function engineRefusal(facts: HostFacts): string | undefined {
  const { vendorPackages, engineVersion } = facts;
  if (facts.isDockerSnap)
    return `its Docker is the snap, which is confined and cannot work with Skein. Save its volumes, and run 'snap remove docker' there. ${THEN_APT}`;
  if (facts.isPodman)
    return `its docker command is Podman, and Skein needs Docker Engine. Run 'apt remove podman-docker' there. ${THEN_APT}`;
  if (!facts.hasDocker)
    return vendorPackages.length === 0
      ? undefined
      : `it has no Docker Engine, and apt cannot install docker.io beside ${vendorPackages.join(" and ")}. Run 'apt install docker-ce' or 'apt remove ${vendorPackages.join(" ")}' there`;
  // 20.10 is the first release after 19.03.
  if (Number.parseInt(engineVersion, 10) < 20)
    return `its Docker Engine ${engineVersion} is too old: upgrade to 20.10 or newer`;
  if (facts.isDockerMasked && facts.engineState === "")
    return "its Docker Engine is masked, and cannot start: run 'systemctl unmask docker docker.socket' there";
  return undefined;
}
