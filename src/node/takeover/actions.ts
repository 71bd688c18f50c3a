import { must } from "../../base/assert.ts";
import { OperationalError, ignoreNotFound } from "../../base/errors.ts";
import { hostOf, joinHostPort } from "../../base/notation/host-port.ts";
import {
  NodeRole,
  NodeSpec_Availability,
  makeListClustersRequest,
  makeRemoveNodeRequest,
  type NodeSpec,
} from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import type { CertificateInfo } from "../../system/certificates.ts";
import { CAService, ControlService } from "../../wire/generated/services.ts";
import type { DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import type { Daemon } from "../daemon.ts";
import { changeNode } from "./control-calls.ts";
import type { EngineSwarm } from "./engine-swarm.ts";
import { sealed, type Identity } from "./identity.ts";
import { keepVolumes, keptVolumeLines } from "./kept-volumes.ts";
import { endLiveRestore } from "./live-restore.ts";
import type { Pilot } from "./pilot.ts";
import type { Action } from "../../features/takeover/core/next-step.ts";
import {
  missingServices,
  type MemberView,
  type Observed,
  type SwarmView,
} from "../../features/takeover/core/observed.ts";
import type { RecordFile } from "./record.ts";
import { engineConnector, listAttachments, reconnect, type Connector } from "./standalone.ts";
import type { SwarmLink } from "./swarm-link.ts";

export interface ActionDeps {
  readonly daemon: Daemon;
  readonly pilot: Pilot;
  readonly engine: DockerHttp;
  readonly engineSwarm: EngineSwarm;
  readonly recordFile: RecordFile;
  readonly link: SwarmLink;
  /** With a plain key. */
  readonly identity: Identity;
  readonly facts: CertificateInfo;
  readonly observed: Observed;
  readonly swarm: SwarmView;
  readonly direction: "takeover" | "handback";
  readonly pilotPort: number;
  readonly signal: AbortSignal;
}

type Act = (deps: ActionDeps) => Promise<readonly string[]> | Promise<void>;

/** Each action can be repeated. It may return lines for the operator. */
export const ACTIONS: Readonly<Record<Exclude<Action, "unlock" | "moveSocket">, Act>> = {
  startPilot,
  labelPilot: (deps) => labelPilot(deps, {}),
  saveBackup: async (deps) => [
    await deps.pilot.saveBackup(deps.direction, await unlockKeyOf(deps), deps.signal),
  ],
  hold: async (deps) => {
    await endLiveRestore(deps.engine, deps.signal);
    await preserve(deps);
    await deps.link.setHold(true);
  },
  removeMember: async ({ link, swarm }) => {
    const member = memberOf(swarm, swarm.nodeId);
    if (member) await link.removeMember(member);
  },
  // The record is saved again, because the certificate may have been renewed during a long hold.
  leaveDocker: async (deps) => {
    await preserve(deps);
    await deps.engineSwarm.leave(deps.signal);
  },
  leaveSkein: async (deps) => {
    await preserve(deps);
    await deps.daemon.leave({ force: true }, deps.signal);
  },
  joinDocker: ({ engineSwarm, identity, swarm, signal }) =>
    engineSwarm.join(identity, must(otherManagers(swarm)[0], "a leader has answered"), signal),
  joinSkein,
  release: ({ link }) => link.setHold(false),
  reconnect: async (deps) => {
    const record = must(await deps.recordFile.read(), "the record was observed");
    const lines = await reconnect(record.attachments, await connectorOf(deps));
    const kept = await keptVolumeLines(deps.engine, deps.signal);
    await deps.recordFile.write({ ...record, isReconnected: true });
    return [...lines, ...kept];
  },
  finish,
  yield: (deps) => labelPilot(deps, { [LABELS.yieldToDocker.key]: "true" }),
  removePilot,
};

/** Returns undefined on a worker, and without autolock. */
export async function unlockKeyOf({
  link,
  facts,
}: Pick<ActionDeps, "link" | "facts">): Promise<Uint8Array | undefined> {
  if (facts.role !== NodeRole.MANAGER) return undefined;
  const { unlockKey } = await link.call(CAService.GetUnlockKey, {});
  return unlockKey.length > 0 ? unlockKey : undefined;
}

async function startPilot(deps: ActionDeps): Promise<void> {
  const { link, identity, pilotPort, swarm } = deps;
  const { clusters } = await link.call(ControlService.ListClusters, makeListClustersRequest());
  const request = {
    listenAddress: joinHostPort(hostOf(identity.listenAddress), pilotPort),
    advertiseAddress: joinHostPort(hostOf(identity.advertiseAddress), pilotPort),
    availability: NodeSpec_Availability.DRAIN,
    remoteAddresses: swarm.members.flatMap((each) => (each.isReachable ? each.address : [])),
    joinToken: clusters[0]?.rootCa?.joinTokens?.manager ?? "",
  };
  await deps.pilot.create(request, await unlockKeyOf(deps), deps.signal);
}

function labelPilot({ link, observed }: ActionDeps, more: Record<string, string>): Promise<void> {
  const labels = { [LABELS.pilot.key]: "true", ...more };
  const label = (spec: NodeSpec): NodeSpec => ({
    ...spec,
    annotations: { ...spec.annotations, name: "skein-pilot", labels },
  });
  return changeNode(link.call, must(observed.pilot, "the pilot was observed").nodeId, label);
}

/** Saves what the switch would lose: anonymous volumes, attachments and the identity. */
async function preserve(deps: ActionDeps): Promise<void> {
  const { recordFile, engine, swarm, signal } = deps;
  await keepVolumes(engine, signal);
  const earlier = await recordFile.read();
  const present = await listAttachments(engine, signal);
  const lost = (earlier?.isReconnected === false ? earlier.attachments : []).filter(
    (old) =>
      !present.some((now) => now.containerId === old.containerId && now.network === old.network),
  );
  const managers = swarm.members.map(({ address }) => address);
  const identity = sealed({ ...deps.identity, managers }, await unlockKeyOf(deps));
  await recordFile.write({
    identity,
    attachments: [...present, ...lost],
    isReconnected: false,
    services: swarm.waiting,
  });
}

/** Returns a line for each service whose task did not come back. */
async function finish({ recordFile, swarm }: ActionDeps): Promise<readonly string[]> {
  const { services } = must(await recordFile.read(), "the record was observed");
  await recordFile.remove();
  return missingServices(swarm, services);
}

async function joinSkein(deps: ActionDeps): Promise<void> {
  const { daemon, identity, facts, swarm, signal } = deps;
  const { credentials, ...addresses } = identity;
  const node = { nodeId: facts.nodeId, clusterId: facts.organization };
  const managers = otherManagers(swarm);
  const state = { version: 1, phase: "joining", ...node, ...addresses, managers } as const;
  await daemon.joinAs({ state, credentials, facts, unlockKey: await unlockKeyOf(deps) }, signal);
}

async function connectorOf({ observed, daemon, engine, signal }: ActionDeps): Promise<Connector> {
  if (observed.agent === "docker") return engineConnector(engine, signal);
  await daemon.attachmentsReady(signal);
  const agent = (): NonNullable<ReturnType<Daemon["attachments"]>> => {
    const attachments = daemon.attachments();
    if (attachments) return attachments;
    throw new OperationalError("unavailable", 'This host has no overlays: run "skein doctor"');
  };
  return {
    connect: async ({ containerId, network, settings }) =>
      agent().connect(containerId, network, settings),
    disconnect: async ({ containerId, network }) => agent().disconnect(containerId, [network]),
  };
}

/** Docker refuses to demote a node that has left the Raft group, so the node is removed by force. */
async function removePilot(deps: ActionDeps): Promise<void> {
  const { pilot, link, swarm, observed } = deps;
  const { nodeId } = must(observed.pilot, "the pilot was observed");
  const member = memberOf(swarm, nodeId);
  if (member) await link.removeMember(member);
  await pilot.stop();
  try {
    const request = makeRemoveNodeRequest({ nodeId, force: true });
    await link.call(ControlService.RemoveNode, request).catch(ignoreNotFound);
  } catch (error) {
    // It may have joined again, and the quorum may need it.
    await pilot.resume();
    throw error;
  }
  await pilot.erase();
}

function memberOf({ members }: SwarmView, nodeId: string): MemberView | undefined {
  return members.find((member) => member.nodeId === nodeId);
}

/** Skein's managers come first, and the pilot last: a firewall may close its port. */
function otherManagers({ members, nodeId }: SwarmView): readonly string[] {
  const others = members.filter((each) => each.nodeId !== nodeId && each.isReachable);
  return ["skein", "docker", "pilot"].flatMap((kind) =>
    others.flatMap((each) => (each.kind === kind ? each.address : [])),
  );
}
