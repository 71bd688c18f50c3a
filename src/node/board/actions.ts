import type { ControlCall } from "../../api/control-client.ts";
import { OperationalError } from "../../base/errors.ts";
import { serviceName } from "../../manager/board/rows.ts";
import { nodeArgument } from "../../model/node/node-name.ts";
import { hasProxyVisitors } from "../../manager/control-api/services/entry.ts";
import { updateService } from "../../manager/control-api/services/services.ts";
import { planChange, type Plan } from "../../features/plans/manager/plan.ts";
import { missing } from "../../manager/store/batch.ts";
import type { ReadTx, WriteTx } from "../../manager/store/store.ts";
import type { BoardPlan, Move } from "../../model/board/details.ts";
import type { BoardAction } from "../../model/board/messages.ts";
import { capitalized, counted, spelled } from "../../model/board/text.ts";
import {
  NodeSpec_Availability,
  UpdateServiceRequest_Rollback,
  makeNodeSpec,
  makeTaskSpec,
  makeUpdateNodeRequest,
  makeUpdateServiceRequest,
  type ServiceSpec,
} from "../../model/generated/types.ts";
import { ControlService, ChangesService } from "../../wire/generated/services.ts";
import type { BoardDeps } from "./board-deps.ts";
import { promoteCanary, restoreRevision } from "../../manager/control-api/services/rollouts.ts";
import { overrideWarnings } from "../../model/labels/autoscaling.ts";

/** One change in both forms, so that the preview and the real request cannot differ. */
interface Edit {
  readonly command: string;
  readonly version: number;
  readonly warnings?: readonly string[];
  readonly preview: (tx: WriteTx, nowMs: number) => void;
  readonly send: (control: ControlCall, signal: AbortSignal) => Promise<unknown>;
}

export async function planAction(
  deps: BoardDeps,
  action: BoardAction,
  signal: AbortSignal,
): Promise<BoardPlan> {
  const { store } = deps.manager;
  const { command, version, preview, warnings = [] } = store.view((tx) => editOf(tx, action));
  const plan = await planChange(
    { ...deps, store },
    store.beginBatch(),
    (tx) => preview(tx, deps.clock.wallMs()),
    signal,
  );
  const refusal = refusalOf(deps, action, command);
  const notes = [
    ...plan.notes,
    ...(refusal === undefined ? [] : [`${refusal}.`]),
    ...warnings.map((text) => `${capitalized(text)}.`),
  ];
  return { command, version, moves: plan.moves, effect: effectOf({ ...plan, notes }, action) };
}

/** Fails if the object has changed since the plan. Returns the equivalent command. */
export async function runAction(
  deps: BoardDeps,
  action: BoardAction,
  signal: AbortSignal,
  control: ControlCall,
): Promise<string> {
  const { command, version, send } = deps.manager.store.view((tx) => editOf(tx, action));
  if (version !== action.version) {
    const message = "The service or node has changed since the preview: preview the action again";
    throw new OperationalError("failedPrecondition", message, { reason: "outdated" });
  }
  const refusal = refusalOf(deps, action, command);
  if (refusal !== undefined) throw new OperationalError("failedPrecondition", refusal);
  await send(control, signal);
  return command;
}

/** A drain stops the node's proxy, and only the command can first wait for its visitors to leave. */
function refusalOf(
  { manager, clock }: BoardDeps,
  { kind, id }: BoardAction,
  command: string,
): string | undefined {
  return kind === "drain" && manager.store.view((tx) => hasProxyVisitors(tx, id, clock.wallMs()))
    ? `The board cannot drain a node that has visitors. Run "${command}", which waits until they have left`
    : undefined;
}

function editOf(tx: ReadTx, action: BoardAction): Edit {
  const { kind, id, replicas = 0, revision } = action;
  if (kind === "drain") return drainEdit(tx, id);
  const service = tx.services.get(id);
  if (!service?.spec) throw missing("service", id);
  const name = serviceName(service);
  // The object's own version also changes with the progress of a rollout.
  const version = service.specVersion?.index ?? 0;
  if (kind === "promote") {
    return {
      command: `skein service promote ${name}`,
      version,
      preview: (batch, nowMs) => promoteCanary(batch, id, nowMs),
      send: (control, signal) => control(ChangesService.Promote, { serviceId: id }, signal),
    };
  }
  if (revision !== undefined) {
    return {
      command: `skein service rollback --to ${revision} ${name}`,
      version,
      preview: (batch, nowMs) => restoreRevision(batch, id, revision, nowMs),
      send: (control, signal) =>
        control(ChangesService.Restore, { serviceId: id, revision }, signal),
    };
  }
  const spec = changedSpec(service.spec, action);
  const { PREVIOUS, NONE } = UpdateServiceRequest_Rollback;
  const serviceVersion = service.meta.version;
  const request = makeUpdateServiceRequest({
    serviceId: id,
    serviceVersion,
    spec,
    rollback: kind === "rollback" ? PREVIOUS : NONE,
  });
  const words = {
    scale: `scale ${name}=${replicas}`,
    rollback: `rollback ${name}`,
    restart: `update --force ${name}`,
  };
  return {
    command: `skein service ${words[kind]}`,
    version,
    warnings: overrideWarnings(spec, service.spec),
    preview: (batch, nowMs) => updateService(batch, { ...request, spec }, nowMs),
    send: (control, signal) => control(ControlService.UpdateService, request, signal),
  };
}

function changedSpec(spec: ServiceSpec, { kind, replicas = 0 }: BoardAction): ServiceSpec {
  if (kind === "rollback") return spec;
  if (kind === "restart") {
    const count = Number(spec.task.forceUpdate) + 1;
    return {
      ...spec,
      task: makeTaskSpec({ ...spec.task, forceUpdate: Number.isSafeInteger(count) ? count : 0 }),
    };
  }
  if (spec.replicated) return { ...spec, replicated: { ...spec.replicated, replicas } };
  throw new OperationalError("invalidArgument", "Only a replicated service can be scaled");
}

function drainEdit(tx: ReadTx, nodeId: string): Edit {
  const node = tx.nodes.get(nodeId);
  if (!node) throw missing("node", nodeId);
  const spec = makeNodeSpec({ ...node.spec, availability: NodeSpec_Availability.DRAIN });
  const request = makeUpdateNodeRequest({ nodeId, nodeVersion: node.meta.version, spec });
  return {
    command: `skein node update --availability drain ${nodeArgument(tx, nodeId)}`,
    version: node.meta.version.index,
    preview: (batch) => batch.update("node", { ...node, spec }),
    send: (control, signal) => control(ControlService.UpdateNode, request, signal),
  };
}

function effectOf({ moves, notes, isPartial }: Plan, { kind }: BoardAction): string {
  const replace = kind === "drain" ? "move to another node" : "be replaced";
  const outcomeOf = ({ stoppedId, nodeId, reason }: Move): string => {
    if (reason !== undefined) return "find no node";
    if (nodeId === undefined) return "stop";
    return stoppedId === undefined ? "start" : replace;
  };
  const sentences = ["start", replace, "stop", "find no node"].flatMap((outcome) => {
    const count = moves.filter((move) => outcomeOf(move) === outcome).length;
    return count === 0 ? [] : `${capitalized(spelled(count, "task"))} would ${outcome}.`;
  });
  sentences.push(...notes);
  if (isPartial)
    sentences.push(`The preview covers only the first ${counted(moves.length, "task")}.`);
  return sentences.length === 0 ? "No task would change." : sentences.join(" ");
}
