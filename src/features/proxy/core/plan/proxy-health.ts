import { isWanted, newestOf, stateOf } from "../../../../manager/orchestrator/task-order.ts";
import { acceptsNewTasks } from "../../../../manager/orchestrator/modes/global.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import { proxyObstacle } from "../../../../manager/validation/validate-proxy.ts";
import { listNames, shortened } from "../../../../base/text.ts";
import { capitalized, counted } from "../../../../model/board/text.ts";
import { satisfiesAll } from "../../../../model/constraint.ts";
import { durationText } from "../../../../model/duration-text.ts";
import {
  TaskState,
  makeProxyProblem,
  type ProxyProblem,
  type Secret,
  type Service,
  type Task,
} from "../../../../model/generated/types.ts";
import { displayName } from "../../../../model/node/node-name.ts";
import { PROXY_NAME, findProxy } from "../../../../model/proxy/proxy-service.ts";
import { proxySettings } from "../../../../model/proxy/settings.ts";
import { waitReason } from "../../../../model/status/reasons.ts";
import { wasInterrupted } from "../../../../model/status/stored-texts.ts";
import { constraintsOf } from "../../../../model/task/requirements.ts";
import { isCurrent, retryAtMs, servingTasks } from "./proxy-state.ts";
import { configIdOf } from "../../../../model/proxy/reload.ts";

const MAX_ERROR_LENGTH = 300;
const SHOW_LOG = { advice: "To see Caddy's output:", command: `skein service logs ${PROXY_NAME}` };
const SHOW_TASKS = {
  advice: "Caddy has not started, so it has no log. To see the cause on each node:",
  command: `skein service ps --no-trunc ${PROXY_NAME}`,
};

export interface ProxyHealth {
  readonly state: "updating" | "running" | "failed";
  readonly summary: string;
  readonly problem?: ProxyProblem;
}

/** Describes an enabled proxy. `secret` belongs to the wanted revision, if that is stored yet. */
export function proxyHealth(tx: ReadTx, secret: Secret | undefined, nowMs: number): ProxyHealth {
  const obstacle = proxyObstacle(tx);
  if (obstacle !== undefined) {
    return failed({ title: "The proxy cannot be created", detail: `${capitalized(obstacle)}.` });
  }
  const proxy = findProxy(tx.services);
  if (!proxy) return { state: "updating", summary: "The proxy is being created." };
  if (secret && secret.id === configIdOf(proxy.spec.task)) return healthOfTasks(tx, proxy);
  const retryMs = retryAtMs(proxy, secret);
  if (retryMs === undefined)
    return { state: "updating", summary: "The proxy has a change pending." };
  const tasks = tx.tasks.ofService(proxy.id).filter(({ spec }) => configIdOf(spec) === secret?.id);
  const failure = lastFailure(tasks);
  return failed({
    title: "The proxy's latest change was rolled back",
    detail:
      `${failure?.error ?? ""}The earlier routes and certificates keep serving, but new routes and renewals wait. The next attempt is in ` +
      `${durationText(Math.max(0, retryMs - nowMs))}, after any other change, or after "skein service update --force ${PROXY_NAME}".`,
    ...(imageRemedy(tx, proxy) ?? failure?.remedy ?? SHOW_LOG),
    isUrgent: false,
  });
}

function healthOfTasks(tx: ReadTx, proxy: Service): ProxyHealth {
  const constraints = constraintsOf(proxy.spec.task);
  const nodes = tx.nodes
    .all()
    .filter((node) => acceptsNewTasks(node) && satisfiesAll(node, constraints));
  const serving = servingTasks(tx, proxy);
  const ready = new Set(
    serving.filter((task) => isCurrent(task, proxy)).map(({ nodeId }) => nodeId),
  );
  const lagging = nodes.filter(({ id }) => !ready.has(id));
  if (nodes.length === 0 && ready.size === 0) {
    const hasMatch = tx.nodes.all().some((node) => satisfiesAll(node, constraints));
    return failed({
      title: "No node can run the proxy",
      detail: ["It needs a node that is up and active", ...constraints].join(", with ") + ".",
      ...(hasMatch
        ? {
            advice: "It starts when such a node returns. To see their states:",
            command: "skein node ls",
          }
        : {
            advice: "To run it on all nodes:",
            command: "skein proxy enable --constraint default",
          }),
      isUrgent: serving.length === 0,
    });
  }
  const failing = Map.groupBy(
    tx.tasks.ofService(proxy.id).filter((task) => isCurrent(task, proxy) && isOwnFault(task)),
    ({ nodeId }) => nodeId,
  );
  const stuck = lagging.filter(({ id }) => failing.has(id));
  const failure = lastFailure(stuck.flatMap(({ id }) => failing.get(id) ?? []));
  if (failure) {
    const effect =
      serving.length === 0
        ? "No route is served."
        : "Such a node keeps its earlier routes, or forwards to another node's proxy.";
    return failed({
      title: `The proxy does not start on ${listNames(stuck.map(displayName).sort())}`,
      detail: failure.error + effect,
      ...(imageRemedy(tx, proxy) ?? failure.remedy),
      isUrgent: serving.length === 0,
    });
  }
  if (lagging.length === 0 && serving.length === ready.size) {
    return { state: "running", summary: `The proxy runs on ${counted(ready.size, "node")}.` };
  }
  const summary = `The proxy is up to date on ${nodes.length - lagging.length} of ${counted(nodes.length, "node")}.`;
  return { state: "updating", summary };
}

/** The setting outlasts a rollback, so an image that does not start fails every later change too. */
function imageRemedy(tx: ReadTx, proxy: Service): Failure["remedy"] | undefined {
  const wanted = proxySettings(tx.clusters.all()[0])?.image;
  const images = servingTasks(tx, proxy).flatMap(({ spec }) => spec.container?.image ?? []);
  const [working] = images;
  if (working === undefined || images.some((each) => `${each}@`.startsWith(`${wanted}@`)))
    return undefined;
  return {
    advice: `No proxy has started with ${wanted}. To return to the image that works:`,
    command: `skein proxy enable --image ${working}`,
  };
}

interface Failure {
  /** Quotes the task's error. It ends with a space, so that another sentence can follow. */
  readonly error: string;
  readonly remedy: Pick<ProxyProblem, "advice" | "command">;
}

function hasProblem(task: Task): boolean {
  return task.status.err !== "" && (isWanted(task) || stateOf(task) >= TaskState.FAILED);
}

/** Excludes errors caused by the node: it is not connected yet, or it interrupted the task. */
function isOwnFault(task: Task): boolean {
  return hasProblem(task) && !wasInterrupted(task.status) && waitReason(task.status) !== "no_node";
}

/** Describes the newest task that has failed or cannot be placed. */
function lastFailure(tasks: readonly Task[]): Failure | undefined {
  const task = newestOf(tasks.filter(hasProblem));
  if (!task) return undefined;
  const hasStarted = stateOf(task) >= TaskState.STARTING && stateOf(task) !== TaskState.REJECTED;
  return {
    error: `The last error was: ${shortened(task.status.err, MAX_ERROR_LENGTH)}. `,
    remedy: hasStarted ? SHOW_LOG : SHOW_TASKS,
  };
}

function failed(fields: Partial<ProxyProblem> & Pick<ProxyProblem, "title">): ProxyHealth {
  const problem = makeProxyProblem({ key: "proxy", isUrgent: true, ...fields });
  return { state: "failed", summary: `${fields.title}.`, problem };
}
