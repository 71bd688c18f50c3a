import { OperationalError } from "../../base/errors.ts";
import {
  makeEngineDescription,
  makeNodeTLSInfo,
  type NodeDescription,
} from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { DISK_FAILURE } from "../../model/status/stored-texts.ts";
import { forwardAbort } from "../../system/async/deadline.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import type { Context } from "../../system/context.ts";
import { StorageFailure, type Storage } from "../../system/storage/storage.ts";
import type { AgentDeps } from "../../worker/agent/agent-deps.ts";
import { runAgent } from "../../worker/agent/agent.ts";
import { runChecks } from "../checks/run-checks.ts";
import { lossyStorage } from "./lossy-storage.ts";
import type { MemberDeps } from "./member-deps.ts";
import type { Member } from "./member.ts";
import { runManager } from "./run-manager.ts";

const RETRY_MS = 5_000;

/**
 * Runs the manager, certificate renewal and the agent side by side until `parent` aborts or one of
 * them fails. Containers keep running afterwards. See `onDegraded` for disk failures.
 */
export async function runMember(
  deps: MemberDeps,
  member: Member,
  parent: AbortSignal,
  otherLoops: readonly ((signal: AbortSignal) => Promise<void>)[] = [],
): Promise<void> {
  const { clock, checks } = deps;
  const journal = await deps.directory.openTasks();
  const writers = new AbortController();
  const onFailure = (error: unknown): void => {
    if (!(error instanceof StorageFailure) || !deps.onDegraded) throw error;
    if (writers.signal.aborted) return;
    writers.abort();
    member.diskFault = `${DISK_FAILURE}${error.message}`;
    member.descriptionChanged.set();
    deps.onDegraded(error);
  };
  const storage = deps.onDegraded ? lossyStorage(journal, onFailure) : journal;
  const agent = (signal: AbortSignal): Promise<void> =>
    runMemberAgent(deps, member, storage, signal);
  const untilDiskFails =
    (run: (signal: AbortSignal) => Promise<void>) =>
    async (signal: AbortSignal): Promise<void> => {
      const unlink = forwardAbort(signal, writers);
      await run(writers.signal).catch(onFailure).finally(unlink);
    };
  try {
    await runConcurrently(parent, [
      untilDiskFails((signal) => runManager(deps, member, signal)),
      (signal) => member.renewer.run(signal),
      untilDiskFails((signal) => member.throwOnDiskFailure(signal)),
      (signal) => keepAgentRunning(agent, deps, signal),
      async (signal) => checks && runChecks({ clock, checks, symptoms: member.symptoms }, signal),
      ...otherLoops,
    ]);
  } finally {
    await journal.close();
  }
}

/** Restarts the agent after an unexpected exception. The agent resumes from its journal. */
export async function keepAgentRunning(
  run: (signal: AbortSignal) => Promise<void>,
  { clock, log }: Pick<Context, "clock" | "log">,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      await run(signal);
    } catch (error) {
      if (signal.aborted || error instanceof OperationalError) throw error;
      log.error("agent failed, restarting", { error, retryInMs: RETRY_MS });
      await clock.sleep(RETRY_MS, signal);
    }
  }
}

function runMemberAgent(
  deps: MemberDeps,
  member: Member,
  storage: Storage,
  signal: AbortSignal,
): Promise<void> {
  const { describeWithoutEngine: withoutEngine } = deps;
  member.networkMembers = (networkId) => deps.networks?.members(networkId);
  const agentDeps: AgentDeps = {
    ...deps,
    dialer: member.agentDialer,
    isDockerManager: member.agentDialer.isDockerManager,
    managers: member.state.managers,
    ownManager: () => member.manager?.agentChannel() ?? member.dialNewerCluster(),
    ownAddress: member.state.advertiseAddress,
    storage,
    dependencies: member.dependencies,
    symptoms: member.symptoms,
    linkServer: member.linkServer,
    onManagersLoaded: (add) => (member.addManager = add),
    onStandalone: (standalone) => {
      member.attachments = standalone;
      deps.onStatusChange?.();
    },
    onStarted: (shutDown, prolongLeases) => {
      member.prolongLeases = prolongLeases;
      const transferLeadership = async (): Promise<void> => member.manager?.transferLeadership();
      member.shutDown = (host) => {
        member.manager?.shedSessions();
        return shutDown({ ...host, transferLeadership });
      };
    },
    onTasksLoaded: (tasks) => (member.assignedTasks = tasks),
    describe: (inner) => describe(deps, member, inner),
    describeWithoutEngine: withoutEngine && (() => withTlsInfo(member, withoutEngine())),
    described: member.descriptionChanged,
    onSession: (message, channel) => {
      member.sessionChannel = channel;
      member.onSessionMessage(message);
    },
    onNoSession: (error) => member.onSessionError(error),
  };
  return runAgent(agentDeps, signal);
}

async function describe(
  deps: MemberDeps,
  member: Member,
  signal: AbortSignal,
): Promise<NodeDescription> {
  try {
    const description = await deps.describe(signal);
    member.isEngineMissing = false;
    return withTlsInfo(member, withDiskFault(member, description));
  } catch (error) {
    member.isEngineMissing = deps.describeWithoutEngine !== undefined && !signal.aborted;
    throw error;
  }
}

/** Uses the label of a missing engine, so that a leader of any release assigns no more tasks. */
function withDiskFault({ diskFault }: Member, description: NodeDescription): NodeDescription {
  if (diskFault === undefined) return description;
  const labels = { ...description.engine?.labels, [LABELS.engineMissing.key]: diskFault };
  return { ...description, engine: makeEngineDescription({ ...description.engine, labels }) };
}

/** Adds the trusted root and the issuer, which the leader uses to track a root rotation. */
function withTlsInfo(
  { credentials, facts }: Member,
  description: NodeDescription,
): NodeDescription {
  const tlsInfo = makeNodeTLSInfo({
    trustRoot: new TextEncoder().encode(credentials.root),
    certIssuerSubject: facts.issuerSubject,
    certIssuerPublicKey: facts.issuerPublicKey,
  });
  return { ...description, tlsInfo };
}
