import { OperationalError } from "../../base/errors.ts";
import { makeNodeTLSInfo, type NodeDescription } from "../../model/generated/types.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import type { Context } from "../../system/context.ts";
import type { Storage } from "../../system/storage/storage.ts";
import type { AgentDeps } from "../../worker/agent/agent-deps.ts";
import { runAgent } from "../../worker/agent/agent.ts";
import type { MemberDeps } from "./member-deps.ts";
import type { Member } from "./member.ts";
import { runManager } from "./run-manager.ts";

const RETRY_MS = 5_000;

/**
 * Runs the manager, certificate renewal and the agent side by side until `parent` aborts or one of
 * them fails. Containers keep running afterwards.
 */
export async function runMember(
  deps: MemberDeps,
  member: Member,
  parent: AbortSignal,
  otherLoops: readonly ((signal: AbortSignal) => Promise<void>)[] = [],
): Promise<void> {
  const journal = await deps.directory.openTasks();
  const agent = (signal: AbortSignal): Promise<void> =>
    runMemberAgent(deps, member, journal, signal);
  try {
    await runConcurrently(parent, [
      (signal) => runManager(deps, member, signal),
      (signal) => member.renewer.run(signal),
      (signal) => member.throwOnDiskFailure(signal),
      (signal) => keepAgentRunning(agent, deps, signal),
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
    onManagersLoaded: (add) => (member.addManager = add),
    onStandalone: (standalone) => {
      member.attachments = standalone;
      deps.onStatusChange?.();
    },
    onStarted: (shutDown) => {
      const transferLeadership = async (): Promise<void> => member.manager?.transferLeadership();
      member.shutDown = (extendTimeout) => shutDown({ transferLeadership, extendTimeout });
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
    return withTlsInfo(member, description);
  } catch (error) {
    member.isEngineMissing = deps.describeWithoutEngine !== undefined && !signal.aborted;
    throw error;
  }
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
