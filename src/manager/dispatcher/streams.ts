import { deepEqual } from "../../base/object/deep-equal.ts";
import {
  AssignmentsMessage_Type,
  TaskState,
  makeAssignmentsMessage,
  makeSessionMessage,
  makeTasksMessage,
} from "../../model/generated/types.ts";
import type {
  AssignmentsMessage,
  SessionMessage,
  Task,
  TasksMessage,
} from "../../model/generated/types.ts";
import { WithheldStarts } from "../../model/task/withheld-starts.ts";
import type { ReadTx } from "../store/store.ts";
import { isDockerEngine } from "../../model/labels/engine-kind.ts";
import { NetworkJoins } from "../assignment/network-joins.ts";
import { NodeAssignments, type Lookup } from "../assignment/node-assignments.ts";
import { forwardAbort } from "../../system/async/deadline.ts";
import type { TurnLimit } from "../../system/async/pacing.ts";
import type { DispatcherDeps, StopGate } from "./dispatcher-deps.ts";
import type { LeadingDispatcher } from "./leading-dispatcher.ts";
import type { DispatcherOptions } from "./core/options.ts";
import type { Session } from "./session.ts";
import { SessionExtensionCodec } from "../../wire/generated/codecs.ts";

// Streams from the dispatcher to an agent. Each ends when the caller cancels, and fails when its
// session ends.

/** Yields the session message initially and after every change. */
export async function* sessionMessages(
  dispatcher: LeadingDispatcher,
  { store }: DispatcherDeps,
  session: Session,
  caller: AbortSignal,
): AsyncGenerator<SessionMessage> {
  const feed = session.openSessionFeed();
  const release = forwardAbort(caller, feed.controller);
  const { signal } = feed.controller;
  let lastSent: SessionMessage | undefined;
  try {
    while (!signal.aborted) {
      await (lastSent ? dispatcher.sendLimit : dispatcher.openLimit).wait(signal);
      if (signal.aborted) break;
      const message = describeSession(
        dispatcher,
        store.view((tx) => tx.nodes.get(session.nodeId)),
        session,
      );
      if (lastSent === undefined || !isEquivalent(lastSent, message)) {
        lastSent = message;
        yield message;
      }
      await feed.wake.wait(signal);
    }
    session.check();
  } finally {
    session.close(feed);
    release();
    dispatcher.onStreamClosed(session);
  }
}

function describeSession(
  { clusterUpdates }: LeadingDispatcher,
  node: SessionMessage["node"],
  session: Session,
): SessionMessage {
  const { managers, networkKeys, rootCa, cleansUp } = clusterUpdates.current;
  const message = makeSessionMessage({
    sessionId: session.id,
    node,
    managers,
    networkBootstrapKeys: networkKeys,
    rootCa,
  });
  return cleansUp
    ? { unknownFields: SessionExtensionCodec.encode({ cleansUp }), ...message }
    : message;
}

/** Ignores the node's description and status, which originate from the agent. */
function isEquivalent(lastSent: SessionMessage, message: SessionMessage): boolean {
  const relevantFields = (from: SessionMessage): unknown =>
    from.node && { ...from.node, meta: undefined, status: undefined, description: undefined };
  return (
    deepEqual({ ...lastSent, node: undefined }, { ...message, node: undefined }) &&
    deepEqual(relevantFields(lastSent), relevantFields(message))
  );
}

/** Yields the node's complete assignments, then incremental changes. */
export async function* assignmentMessages(
  { store, clock, stops }: DispatcherDeps,
  options: DispatcherOptions,
  session: Session,
  caller: AbortSignal,
  sendLimit: TurnLimit,
): AsyncGenerator<AssignmentsMessage> {
  const { nodeId } = session;
  const feed = session.openTaskFeed();
  const release = forwardAbort(caller, feed.controller);
  const { signal } = feed.controller;
  const assignments = new NodeAssignments();
  // A node opens a new session when its description changes.
  const node = store.view((tx) => tx.nodes.get(nodeId));
  const target = { nodeId, assignments, stops, starts: new WithheldStarts(node?.description) };
  // Not for the complete set: an agent removes the tasks that it lacks.
  const joins = node && isDockerEngine(node) ? new NetworkJoins() : undefined;
  let sequence = 0;
  try {
    store.view((tx) => {
      const taskIds = tx.tasks.onNode(nodeId).map(({ id }) => id);
      applyTaskChanges(tx, taskIds, target);
    });
    yield makeAssignmentsMessage({
      type: AssignmentsMessage_Type.COMPLETE,
      resultsIn: String(sequence),
      changes: assignments.take(Infinity),
    });
    while (!signal.aborted) {
      await feed.wake.wait(signal);
      if (signal.aborted) break;
      await clock.sleep(options.assignmentBatchMs, signal);
      // Backpressure: status reports also use up the limit, so a flood of them slows assignments.
      await sendLimit.wait(signal);
      store.view((tx) => applyTaskChanges(tx, feed.takeDirty(), target, joins));
      while (assignments.changed && !signal.aborted) {
        yield makeAssignmentsMessage({
          type: AssignmentsMessage_Type.INCREMENTAL,
          appliesTo: String(sequence),
          resultsIn: String(++sequence),
          changes: assignments.take(options.maxChangesPerMessage),
        });
      }
    }
    session.check();
  } finally {
    session.close(feed);
    release();
  }
}

interface AssignmentTarget {
  readonly nodeId: string;
  readonly assignments: NodeAssignments;
  readonly starts: WithheldStarts;
  readonly stops: StopGate | undefined;
}

function applyTaskChanges(
  tx: ReadTx,
  changedIds: readonly string[],
  { nodeId, assignments, starts, stops }: AssignmentTarget,
  joins?: NetworkJoins,
): void {
  const lookup = lookupIn(tx);
  const find = (taskId: string): Task | undefined => {
    const task = tx.tasks.get(taskId);
    return task?.nodeId === nodeId ? task : undefined;
  };
  // All stops must be known before the first start is decided.
  const releasedIds = changedIds.flatMap((taskId) =>
    starts.observe(taskId, find(taskId)).concat(joins?.observe(taskId, find(taskId)) ?? []),
  );
  for (const taskId of changedIds.concat(releasedIds)) {
    const task = find(taskId);
    const sent = assignments.get(taskId);
    if (task === undefined) assignments.remove(taskId);
    else if (sent !== undefined || joins?.admit(task) !== false)
      assignments.put(withDeferredStop(starts.apply(task, sent), stops), lookup);
  }
}

/** Hides a stop or start from the agent until the other nodes have updated their routes. */
function withDeferredStop(task: Task, stops: StopGate | undefined): Task {
  if (stops?.isStopDeferred(task.id) !== true) return task;
  const { READY, RUNNING, COMPLETE } = TaskState;
  if (task.status.state <= READY)
    return task.desiredState === RUNNING ? { ...task, desiredState: READY } : task;
  return { ...task, desiredState: task.jobIteration ? COMPLETE : RUNNING };
}

function lookupIn(tx: ReadTx): Lookup {
  return { secret: (id) => tx.secrets.get(id), config: (id) => tx.configs.get(id) };
}

/** The legacy Tasks stream: yields all of the node's tasks after every change. */
export async function* taskLists(
  { store, clock }: DispatcherDeps,
  options: DispatcherOptions,
  session: Session,
  caller: AbortSignal,
): AsyncGenerator<TasksMessage> {
  const feed = session.openTaskFeed();
  const release = forwardAbort(caller, feed.controller);
  const { signal } = feed.controller;
  const isAssigned = (state: TaskState | undefined): boolean =>
    state !== undefined && state >= TaskState.ASSIGNED;
  try {
    while (!signal.aborted) {
      const tasks = store.view((tx) => tx.tasks.onNode(session.nodeId));
      yield makeTasksMessage({ tasks: tasks.filter(({ status }) => isAssigned(status.state)) });
      await feed.wake.wait(signal);
      if (signal.aborted) break;
      await clock.sleep(options.assignmentBatchMs, signal);
      feed.takeDirty();
    }
    session.check();
  } finally {
    session.close(feed);
    release();
  }
}
