import { assert } from "../../src/base/assert.ts";
import { OperationalError } from "../../src/base/errors.ts";
import {
  NodeRole,
  NodeSpec_Availability,
  makeEngineDescription,
  type NodeDescription,
  makeNodeDescription,
} from "../../src/model/generated/types.ts";
import { featureLabels } from "../../src/model/node/features.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import {
  DEFAULT_CLUSTER_SPEC,
  type InitialObjects,
} from "../../src/node/manager/initial-objects.ts";
import { createCluster } from "../../src/node/membership/create-cluster.ts";
import { enrol } from "../../src/node/membership/enrol.ts";
import { clearTasks, leaveRaft, sendLastWrites } from "../../src/node/membership/leave.ts";
import type { MemberDeps } from "../../src/node/membership/member-deps.ts";
import { openManager, type Manager } from "../../src/node/manager/manager.ts";
import { Member } from "../../src/node/membership/member.ts";
import { checkCanStart } from "../../src/node/membership/premature-credentials.ts";
import { runMember } from "../../src/node/membership/run-member.ts";
import type { NodeState } from "../../src/node/state/state-file.ts";
import { FAST_TIMING, type RaftLimits } from "../../src/raft/options.ts";
import type { NodeCredentials } from "../../src/rpc/credentials.ts";
import { digestText, parseJoinToken } from "../../src/system/join-token.ts";
import type { Channel } from "../../src/system/rpc.ts";
import { SimCertificates } from "./certificates.ts";
import { loadReporting } from "./load.ts";
import type { SimMachine } from "./machine.ts";
import type { SimNetwork } from "./network.ts";
import { SimFiles } from "./node-files.ts";
import type { SimProcess } from "./process.ts";
import { SimRepositories } from "./repositories.ts";
import * as standby from "../../src/features/standby/manager/commands.ts";
import { hostOf } from "../../src/base/notation/host-port.ts";
import { hardwareOf } from "./hardware.ts";
import { hostChecks } from "./host-checks.ts";

/** Arguments of `skein join`. */
export interface JoinArguments {
  readonly token: string;
  readonly remote: string;
}

/** Command for a machine outside a cluster. A join is retried until it succeeds. */
export type Bootstrap =
  | { readonly kind: "init" }
  | { readonly kind: "join"; readonly invitation: () => JoinArguments | undefined };

export interface RunningNode {
  readonly member: Member;
  /** Leaves the cluster gracefully and removes all tasks and membership files. */
  readonly leave: () => Promise<void>;
}

const CLUSTER_PORT = 2377;
const POLL_MS = 50;
const JOIN_RETRY_MS = 500;

export function addressOf(machine: SimMachine): string {
  return `${machine.name}:${CLUSTER_PORT}`;
}

/**
 * Runs a member on simulated seams and passes it to `onStart`. Without `bootstrap`, a machine
 * outside a cluster stays idle.
 */
export async function runNode(
  machine: SimMachine,
  process: SimProcess,
  network: SimNetwork,
  bootstrap: Bootstrap | undefined,
  limits: Partial<RaftLimits>,
  onStart: (node: RunningNode) => void,
): Promise<void> {
  const { clock, entropy, log } = process;
  // Aborted only by `leave`: a killed process gets no signal.
  const controller = new AbortController();
  const { signal } = controller;
  const certificates = new SimCertificates(clock, entropy);
  const directory = new SimFiles(machine, process);
  const engine = machine.engine.connect(process);
  const stored = await directory.load();
  if (stored === undefined && bootstrap === undefined) return forever();
  const membership =
    stored ?? (await initOrJoin({ machine, process, network, bootstrap, certificates, directory }));
  const facts = await certificates.inspect(
    membership.credentials.certificate,
    membership.credentials.root,
    { allowPremature: true },
  );
  checkCanStart({ certificates, clock }, membership.credentials, facts);
  const deps: MemberDeps = {
    clock,
    entropy,
    log,
    certificates,
    directory,
    engine,
    transport: network.carrier(process),
    timing: FAST_TIMING,
    limits,
    openManager,
    identifyMachine: (address) => ({ hardware: hardwareOf(machine), system: "", address, mac: "" }),
    ...SimRepositories.on(network).connect(machine, clock),
    openStandby: async () => standby,
    sendAlert: (request, signal) => machine.outside(request, signal),
    probeHost: async (address) =>
      network.links.passes(machine.name, hostOf(address)) &&
      network.links.passes(hostOf(address), machine.name),
    pools: engine.pools,
    historyFiles: machine.history?.open(() => clock.sleep(1, new AbortController().signal)),
    ...((machine.reportsMissingEngine || machine.checksHost) && {
      describeWithoutEngine: () => describeSkein(withoutEngine(machine), machine, facts.nodeId),
    }),
    ...(machine.checksHost && {
      checks: hostChecks(machine, process),
      onDegraded: (error) => log.warn("disk failure", { error }),
    }),
    ...loadReporting(machine.engine, clock),
    ...machine.siteFollower?.({ clock, log }),
    describe: async (signal) => describeSkein(await engine.describe(signal), machine, facts.nodeId),
  };
  const member = new Member(deps, { ...membership, facts });
  if (machine.checksHost)
    machine.engine.onDown = () => process.post(() => member.descriptionChanged.set());
  const running = runMember(deps, member, signal);
  const leave = async (): Promise<void> => {
    const unlimited = new AbortController().signal;
    await sendLastWrites(member, { clock, log }, unlimited);
    if (member.manager) await leaveRaft(member, { clock, log }, unlimited);
    controller.abort();
    await running;
    await clearTasks(engine, { clock, log }, unlimited);
    await directory.forget();
  };
  onStart({ member, leave });
  if (membership.state.phase === "joining") {
    // A rejection of `running` is rethrown below.
    while (!hasJoined(member)) await clock.sleep(POLL_MS, signal);
    await member.becomeMember();
  }
  await running;
  await forever(); // The daemon keeps running after it leaves.
}

/** Adds the labels that distinguish Skein nodes from Docker Engines. */
function describeSkein(
  description: NodeDescription,
  { features }: SimMachine,
  nodeId: string,
): NodeDescription {
  const engine = description.engine ?? makeEngineDescription();
  const labels = {
    ...engine.labels,
    ...featureLabels(features),
    [LABELS.version.key]: "1",
    [LABELS.wireGuardKey.key]: Buffer.from(nodeId.padEnd(32)).toString("base64"),
  };
  return { ...description, engine: { ...engine, labels } };
}

function withoutEngine({ name }: SimMachine): NodeDescription {
  const labels = { [LABELS.engineMissing.key]: "its engine does not answer" };
  return makeNodeDescription({ hostname: name, engine: makeEngineDescription({ labels }) });
}

function forever(): Promise<never> {
  return new Promise(() => undefined);
}

/** Returns true once `init` or `join` has taken effect. */
export function hasJoined(member: Member): boolean {
  if (member.facts.role !== NodeRole.MANAGER) return true;
  const { manager } = member;
  const members = manager?.status().members ?? [];
  return (
    manager?.isInitialized() === true &&
    members.some(({ nodeId }) => nodeId === member.facts.nodeId)
  );
}

/** Returns a channel to the leader, if this manager knows one. */
export function controlOf(manager: Manager): Channel | undefined {
  try {
    return manager.control();
  } catch {
    return undefined; // The manager has just lost its leader.
  }
}

interface Membership {
  readonly state: NodeState;
  readonly credentials: NodeCredentials;
  readonly initialObjects?: InitialObjects;
}

interface NodeSetup {
  readonly machine: SimMachine;
  readonly process: SimProcess;
  readonly network: SimNetwork;
  readonly bootstrap: Bootstrap | undefined;
  readonly certificates: SimCertificates;
  readonly directory: SimFiles;
}

/** Creates or joins a cluster, and writes the files in the same order as the daemon. */
async function initOrJoin(setup: NodeSetup): Promise<Membership> {
  const { bootstrap, directory } = setup;
  assert(bootstrap !== undefined, "a new machine needs a bootstrap command");
  if (bootstrap.kind === "init") {
    const membership = await init(setup);
    await directory.save(membership.state);
    await directory.saveCredentials(membership.credentials);
    return membership;
  }
  const membership = await joinWithRetry(setup, bootstrap.invitation);
  await directory.save(membership.state);
  await directory.saveCredentials(membership.credentials);
  const state = { ...membership.state, phase: "member" as const };
  await directory.save(state);
  return { ...membership, state };
}

export function initialState(machine: SimMachine): Pick<NodeState, "version" | "phase"> & {
  readonly listenAddress: string;
  readonly advertiseAddress: string;
} {
  const address = addressOf(machine);
  return { version: 1, phase: "joining", listenAddress: address, advertiseAddress: address };
}

async function init({ machine, process, certificates }: NodeSetup): Promise<Membership> {
  const address = addressOf(machine);
  const { nodeId, clusterId, credentials, initialObjects } = await createCluster(
    {
      listenAddress: address,
      advertiseAddress: address,
      availability: NodeSpec_Availability.ACTIVE,
      spec: DEFAULT_CLUSTER_SPEC,
      defaultAddressPool: ["10.0.0.0/8"],
      subnetSize: 24,
      dataPathPort: 4789,
      forceNewCluster: false,
    },
    { certificates, entropy: process.entropy, clock: process.clock },
    new AbortController().signal,
  );
  const state = { ...initialState(machine), nodeId, clusterId, managers: [address] };
  return { state, credentials, initialObjects };
}

/** Retries the join, as an operator would. */
async function joinWithRetry(
  setup: NodeSetup,
  invitation: () => JoinArguments | undefined,
): Promise<Membership> {
  const { clock, log } = setup.process;
  for (;;) {
    const current = invitation();
    try {
      if (current !== undefined) return await join(setup, current);
    } catch (error) {
      if (!(error instanceof OperationalError)) throw error;
      log.info("not joined", { error });
    }
    await clock.sleep(JOIN_RETRY_MS, new AbortController().signal);
  }
}

async function join(
  { machine, process, network, certificates }: NodeSetup,
  { token, remote }: JoinArguments,
): Promise<Membership> {
  const { csr, key } = await certificates.createRequest();
  const dialer = network.dialer(process, () => undefined);
  const checkRoot = (root: string): void => {
    const digest = digestText(certificates.rootDigest(root));
    assert(digest === parseJoinToken(token).digest, "the root does not match the token");
  };
  const { nodeId, rootPem, certificatePem } = await enrol(
    {
      dialer,
      remote,
      token,
      csr,
      checkRoot,
      clock: process.clock,
      availability: NodeSpec_Availability.ACTIVE,
    },
    new AbortController().signal,
  );
  const credentials = { root: rootPem, certificate: certificatePem, key };
  const { organization } = await certificates.inspect(certificatePem, rootPem);
  const state = { ...initialState(machine), nodeId, clusterId: organization, managers: [remote] };
  return { state, credentials };
}
