import type { BusyPort, ContainerFacts, HostFacts } from "./facts.ts";
import { refuse, warn, type Finding } from "./findings.ts";
import { ANONYMOUS_VOLUMES, anonymousVolumeWarning, volumeText } from "./impact.ts";

const PORT_USES = {
  pilot: "the pilot",
  encryption: "encrypted networks",
  images: "Skein's image store",
};

/** Adds the anonymous volumes that images declare, which only the engine knows, to those of specs. */
export function withEngineVolumes(
  findings: readonly Finding[],
  { containers }: HostFacts,
): readonly Finding[] {
  const declared = findings.find(({ text }) => text === ANONYMOUS_VOLUMES);
  const mounted = containers.flatMap(({ serviceName, anonymousVolumes }) =>
    serviceName === "" ? [] : anonymousVolumes.map((target) => volumeText(serviceName, target)),
  );
  return [
    ...anonymousVolumeWarning([...(declared?.names ?? []), ...mounted]),
    ...findings.filter((finding) => finding !== declared),
  ];
}

export function standaloneNames(
  { containers }: HostFacts,
  matches: (container: ContainerFacts) => boolean,
): readonly string[] {
  return containers.flatMap((each) => (each.serviceName === "" && matches(each) ? each.name : []));
}

/** `isEncrypted` is true if a task of the host is on an encrypted network. */
export function takeoverLocalChecks(host: HostFacts, isEncrypted: boolean): readonly Finding[] {
  const { overlayProblem, encryptionProblem, busyPorts } = host;
  const isRequired = ({ purpose }: BusyPort): boolean =>
    purpose === "pilot" || (purpose === "encryption" && isEncrypted);
  return [
    ...diskCheck(host),
    ...refuse(overlayProblem !== undefined, `Skein cannot run overlay networks: ${overlayProblem}`),
    ...refuse(
      isEncrypted && encryptionProblem !== undefined,
      `Skein cannot encrypt its networks: ${encryptionProblem}`,
    ),
    ...busyPorts.flatMap((port) => portFinding(port, isRequired(port))),
  ];
}

/** The checks that a worker can make without a Skein manager. */
export function earlyChecks(host: HostFacts, isEncrypted: boolean): readonly Finding[] {
  return [
    ...withEngineVolumes(takeoverLocalChecks(host, isEncrypted), host),
    ...warn(
      standaloneNames(host, ({ mountsSocket }) => mountsSocket),
      "These containers restart, because they mount Docker's socket",
    ),
  ];
}

export function handbackLocalChecks(host: HostFacts): readonly Finding[] {
  return [
    ...diskCheck(host),
    ...refuse(
      host.swarmConflicts,
      "The engine refuses swarm mode with these settings",
      "Remove them from /etc/docker/daemon.json, and restart the engine.",
    ),
    ...warn(
      host.endsLiveRestore === true,
      "The hand-back turns off the engine's live-restore, which swarm mode refuses",
    ),
    ...host.busyPorts.flatMap((port) => (port.purpose === "pilot" ? portFinding(port, true) : [])),
    ...warn(
      standaloneNames(host, ({ joinsByLabel }) => joinsByLabel),
      "Docker ignores the label skein.network of these containers",
      "Create them with --network in future.",
    ),
  ];
}

function diskCheck({ diskProblem }: HostFacts): readonly Finding[] {
  return refuse(diskProblem !== undefined, `The switch cannot save its state: ${diskProblem}`);
}

function portFinding(busy: BusyPort, isRequired: boolean): readonly Finding[] {
  const { purpose, protocol, port, owner = "another program" } = busy;
  const fix = purpose === "pilot" ? "Choose another with --pilot-port." : "Free that port.";
  const text = `Port ${port}/${protocol} is needed for ${PORT_USES[purpose]}, but ${owner} has it`;
  return (isRequired ? refuse : warn)(true, text, fix);
}
