import type { InitialObjects } from "../manager/initial-objects.ts";
import { FAST_TIMING } from "../../raft/options.ts";
import { grpcTransport } from "../../rpc/rpc-transport.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import { gossipCipher } from "../../security/gossip-cipher.ts";
import type { CertificateInfo, Certificates } from "../../system/certificates.ts";
import type { Clock } from "../../system/clock.ts";
import type { Entropy } from "../../system/entropy.ts";
import type { Log } from "../../system/log.ts";
import { gossipSockets } from "../../system/real/gossip-sockets.ts";
import type { Engine } from "../../worker/engine/engine.ts";
import { openContainers } from "../engine/container-access.ts";
import type { DaemonOptions } from "../daemon-options.ts";
import { describeNode, describeWithoutEngine, openEngine } from "../engine/engine-choice.ts";
import type { EngineKind } from "../engine/engine-kind.ts";
import { openNetworks, type HostNetworks } from "../engine/host-networks.ts";
import type { Manager } from "../manager/manager.ts";
import { Member } from "./member.ts";
import type { StateDirectory } from "../state/state-directory.ts";
import type { NodeState } from "../state/state-file.ts";

export interface DaemonDeps {
  readonly options: DaemonOptions;
  readonly clock: Clock;
  readonly entropy: Entropy;
  readonly log: Log;
  readonly certificates: Certificates;
  readonly directory: StateDirectory;
  readonly engineKind: EngineKind;
  /** Set if the engine's kind was changed; called once all tasks that were assigned before are rejected. */
  readonly onEarlierTasksRejected?: (() => void) | undefined;
  /** Why this machine carries no overlay networks; absent where it does. */
  readonly networkLack?: string | undefined;
  /** What tasks of the process engine inherit, such as PATH. */
  readonly environment: Readonly<Record<string, string>>;
}

/** A membership that runs, and how to end it. */
export interface RunningMember {
  readonly member: Member;
  readonly engine: Engine;
  readonly carried: HostNetworks | undefined;
  readonly life: AbortController;
  /** Resolves with what the membership failed with, if it did. */
  readonly ended: Promise<unknown>;
}

export interface Beginning {
  readonly state: NodeState;
  readonly credentials: NodeCredentials;
  readonly facts: CertificateInfo;
  readonly initialObjects?: InitialObjects;
  readonly forceNewCluster?: boolean;
}

/** Starts a member on this machine's engine, networks and disk. */
export function runMember(
  deps: DaemonDeps,
  beginning: Beginning,
  onManager: (manager: Manager) => () => void,
): RunningMember {
  const { options, engineKind, networkLack } = deps;
  const { nodeId } = beginning.state;
  const engine = openEngine(engineKind, nodeId, options, {
    ...deps,
    onStarted: (containerId, signal) =>
      carried?.networks.started(containerId, signal) ?? Promise.resolve(),
    onDisconnected: () => member.describeAgain(),
  });
  const carried: HostNetworks | undefined =
    networkLack === undefined
      ? openNetworks(engine, { ...deps, nodeId, nodeAddress: () => member.address })
      : undefined;
  const containers = openContainers(engineKind, options, deps);
  const { deadManagerMinutes } = options;
  const member: Member = new Member(
    {
      ...{ ...deps, engine, onManager },
      carrier: grpcTransport,
      timing: { ...FAST_TIMING, ...options.raft },
      deadManagerMs: deadManagerMinutes === undefined ? undefined : deadManagerMinutes * 60_000,
      networks: carried?.networks,
      passages: containers?.server,
      gossip: { network: gossipSockets, cipher: gossipCipher },
      describe: async (signal) => {
        const encryption = await carried?.networks.encryption(signal);
        return describeNode(engine, options, { lack: networkLack, encryption }, signal);
      },
      ...(engineKind === "docker" && {
        describeWithoutEngine: () => describeWithoutEngine(options),
      }),
    },
    beginning,
  );
  const life = new AbortController();
  const run = async (): Promise<unknown> => {
    try {
      await member.run(life.signal);
      return undefined;
    } catch (error) {
      return error;
    } finally {
      containers?.close();
      await carried?.close();
    }
  };
  return { member, engine, carried, life, ended: run() };
}

export async function endMember({ life, ended, engine }: RunningMember): Promise<void> {
  life.abort();
  await ended;
  await engine.close();
}
