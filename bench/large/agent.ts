import {
  AssignmentChange_AssignmentAction,
  TaskState,
  makeContainerStatus,
  makeListenPassagesRequest,
  makeListenSubscriptionsRequest,
  makeOverlaysAppliedRequest,
  makeTaskStatus,
  makeWatchOverlaysRequest,
  type AssignmentsMessage,
  type NodeDescription,
} from "../../src/model/generated/types.ts";
import { timestampOf } from "../../src/model/time.ts";
import { SessionBackoff } from "../../src/system/async/retry.ts";
import { Wake } from "../../src/system/async/wake.ts";
import { realClock as clock } from "../../src/system/real/clock.ts";
import { realEntropy } from "../../src/system/real/entropy.ts";
import type { Channel } from "../../src/system/rpc.ts";
import {
  LogBrokerService,
  OverlaysService,
  PassagesService,
} from "../../src/wire/generated/services.ts";
import { AGENT_DEFAULTS } from "../../src/worker/agent/agent-deps.ts";
import { KnownManagers } from "../../src/worker/agent/known-managers.ts";
import { findLeader } from "../../src/worker/agent/leader-search.ts";
import { runSession } from "../../src/worker/agent/session.ts";
import { Reporter } from "../../src/worker/agent/tasks/reporter.ts";
import { silent as log } from "../managers.ts";
import type { AgentDialer } from "./dialers.ts";

const prng = realEntropy.prng();

/** Sums over all agents of this process. */
export const totals = { sessions: 0, openedSessions: 0, startedTasks: 0 };

/** The real leader search, session and reporter, with tasks that reach their desired state at once. */
export class SimulatedAgent {
  acknowledges = false;
  readonly #dialer: AgentDialer;
  readonly #description: NodeDescription;
  readonly #managers: KnownManagers;
  readonly #reporter = new Reporter({ clock, log, rpcTimeoutMs: AGENT_DEFAULTS.rpcTimeoutMs });
  readonly #states = new Map<string, TaskState>();
  #sessionId = "";
  #address: string | undefined;

  constructor(dialer: AgentDialer, description: NodeDescription, managers: readonly string[]) {
    this.#dialer = dialer;
    this.#description = description;
    this.#managers = new KnownManagers(managers);
  }

  get runningTaskIds(): readonly string[] {
    return [...this.#states].flatMap(([id, state]) => (state === TaskState.RUNNING ? id : []));
  }

  async run(signal: AbortSignal): Promise<void> {
    this.#address = undefined;
    while (!signal.aborted) {
      const lostAtMs = clock.monotonicMs();
      let session: Promise<void> | undefined;
      const open = (onOpen: () => void): void => {
        session = this.#connect(lostAtMs, onOpen, signal).then(onOpen, onOpen);
      };
      await this.#dialer.connecting
        .run(signal, () => new Promise<void>(open))
        .catch(() => undefined);
      await session;
      await clock.sleep(new SessionBackoff(prng).nextMs(), signal);
    }
  }

  async #connect(lostAtMs: number, onOpen: () => void, signal: AbortSignal): Promise<void> {
    const search = { dialer: this.#dialer, managers: this.#managers, clock, prng, log };
    const target = await findLeader(search, { lostAtMs, justTried: this.#address }, signal);
    if (!target) return;
    this.#address = target.address;
    let isOpen = false;
    const onAssigned = (): void => {
      if (isOpen) return;
      isOpen = true;
      totals.sessions++;
      totals.openedSessions++;
      onOpen();
    };
    try {
      await this.#runSession(target.channel, onAssigned, signal);
    } finally {
      totals.sessions -= Number(isOpen);
      target.channel.close();
    }
  }

  #runSession(channel: Channel, onAssigned: () => void, lifetime: AbortSignal): Promise<void> {
    const listen = async (...call: Parameters<Channel["serverStream"]>): Promise<void> => {
      for await (const _ of channel.serverStream(...call));
    };
    return runSession(
      {
        channel,
        clock,
        log,
        options: AGENT_DEFAULTS,
        sessionId: this.#sessionId,
        description: this.#description,
        describe: async () => this.#description,
        described: new Wake(),
        openTimeoutMs: AGENT_DEFAULTS.openTimeoutMs,
        onMessage: ({ sessionId, managers }) => {
          this.#sessionId = sessionId;
          this.#managers.replace(managers);
        },
        onAssignments: (message) => {
          onAssigned();
          this.#apply(message);
        },
        answerLogs: (signal) =>
          listen(LogBrokerService.ListenSubscriptions, makeListenSubscriptionsRequest(), {
            signal,
          }),
        answerPassages: (signal) =>
          listen(PassagesService.Listen, makeListenPassagesRequest(), { signal }),
        followNetworks: (sessionId, signal) => this.#followNetworks(channel, sessionId, signal),
        report: (sessionId, signal) => this.#reporter.run(channel, sessionId, signal),
      },
      lifetime,
    );
  }

  async #followNetworks(channel: Channel, sessionId: string, signal: AbortSignal): Promise<void> {
    const request = makeWatchOverlaysRequest({ sessionId });
    for await (const { version } of channel.serverStream(OverlaysService.Watch, request, {
      signal,
    })) {
      if (!this.acknowledges) continue;
      const applied = makeOverlaysAppliedRequest({ sessionId, version });
      await channel.unary(OverlaysService.Applied, applied, { signal });
    }
  }

  #apply({ changes }: AssignmentsMessage): void {
    for (const { action, assignment } of changes) {
      if (!assignment?.task) continue;
      const { id, desiredState } = assignment.task;
      const state: TaskState = desiredState > TaskState.RUNNING ? TaskState.SHUTDOWN : desiredState;
      if (action === AssignmentChange_AssignmentAction.REMOVE) {
        this.#states.delete(id);
        this.#reporter.forget(id);
      } else if (this.#states.get(id) !== state) {
        this.#states.set(id, state);
        if (state === TaskState.RUNNING) totals.startedTasks++;
        const container = makeContainerStatus({ containerId: id.padEnd(64, "0"), pid: 1000 });
        const timestamp = timestampOf(clock.wallMs());
        this.#reporter.report(id, makeTaskStatus({ state, timestamp, container }));
      }
    }
  }
}
