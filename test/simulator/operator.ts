import { OperationalError, errorCodeOf, type ErrorCode } from "../../src/base/errors.ts";
import type { Prng } from "../../src/base/prng.ts";
import {
  NodeRole,
  NodeSpec_Availability,
  makeAnnotations,
  makeContainerSpec,
  makeCreateServiceRequest,
  makeGetNodeRequest,
  makeGetServiceRequest,
  makeListNodesRequest,
  makeListServicesRequest,
  makeListTasksRequest,
  makeNodeSpec,
  makeRemoveNodeRequest,
  makeRemoveServiceRequest,
  makeRemoveTaskRequest,
  makeReplicatedService,
  makeServiceSpec,
  makeTaskSpec,
  makeUpdateNodeRequest,
  makeUpdateServiceRequest,
  type ContainerSpec,
  type Service,
  type NodeSpec,
  type ServiceSpec,
} from "../../src/model/generated/types.ts";
import { unlessAborted, withDeadline } from "../../src/system/async/deadline.ts";
import type {
  Channel,
  ServerStreamMethod,
  UnaryMethod,
  ClientStreamMethod,
} from "../../src/system/rpc.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { drawAction, type Workload } from "../random-runs/workloads.ts";
import { ServiceHistory, sizeOf, type Request } from "./checkers/service-history.ts";
import { DataBook } from "./data-book.ts";
import type { SimProcess } from "./process.ts";

/** After these errors, the change may or may not have been committed. */
const UNKNOWN_OUTCOME: ReadonlySet<ErrorCode> = new Set([
  "cancelled",
  "unknown",
  "deadlineExceeded",
  "aborted",
  "internal",
  "unavailable",
]);

const CALL_MS = 5_000;
const RETRY_MS = 500;

/** A simulated client of the Control service that records its requests and their outcomes. */
export class Operator {
  readonly history = new ServiceHistory();
  readonly data = new DataBook();
  readonly #process: SimProcess;
  readonly #control: () => Channel | undefined;

  /** `control` returns a channel to any available manager. */
  constructor(process: SimProcess, control: () => Channel | undefined) {
    this.#process = process;
    this.#control = control;
  }

  /** Creates a replicated service. */
  async create(
    name: string,
    replicas: number,
    command: readonly string[] = [],
    container: Partial<ContainerSpec> = {},
  ): Promise<Service> {
    return this.declare(replicatedSpec(name, replicas, { command, ...container }));
  }

  /** Creates a service from a full spec. */
  async declare(spec: ServiceSpec): Promise<Service> {
    const name = spec.annotations?.name ?? "";
    const { service } = await this.#change(name, { kind: "create", size: sizeOf(spec) ?? 0 }, () =>
      this.call(ControlService.CreateService, makeCreateServiceRequest({ spec })),
    );
    if (service === undefined) throw new OperationalError("internal", "Created, but no service");
    return service;
  }

  /** Updates an existing service. */
  async alter(name: string, change: (spec: ServiceSpec) => ServiceSpec): Promise<void> {
    const service = await this.find(name);
    if (service?.spec === undefined) throw new OperationalError("notFound", `No service ${name}`);
    const spec = change(service.spec);
    const request = { serviceId: service.id, serviceVersion: service.meta?.version, spec };
    await this.#change(name, { kind: "change", size: sizeOf(spec) ?? 0 }, () =>
      this.call(ControlService.UpdateService, makeUpdateServiceRequest(request)),
    );
  }

  async scale(name: string, replicas: number): Promise<void> {
    const replicated = makeReplicatedService({ replicas });
    await this.alter(name, (spec) => ({ ...spec, replicated }));
  }

  async remove(name: string): Promise<void> {
    const service = await this.find(name);
    if (service === undefined) throw new OperationalError("notFound", `No service ${name}`);
    await this.#change(name, { kind: "remove" }, () =>
      this.call(ControlService.RemoveService, makeRemoveServiceRequest({ serviceId: service.id })),
    );
  }

  async find(name: string): Promise<Service | undefined> {
    const { services } = await this.call(
      ControlService.ListServices,
      makeListServicesRequest({ filters: undefined }),
    );
    const found = services.find(({ spec }) => spec?.annotations?.name === name);
    this.history.saw(name, sizeOf(found?.spec));
    if (found === undefined) return undefined;
    const request = makeGetServiceRequest({ serviceId: found.id });
    const { service } = await this.call(ControlService.GetService, request);
    this.history.saw(name, sizeOf(service?.spec));
    return service;
  }

  /** Forces a rolling update of a service, or reruns a job. */
  async renew(name: string): Promise<void> {
    await this.alter(name, (spec) => ({
      ...spec,
      task: makeTaskSpec({ ...spec.task, forceUpdate: Number(spec.task?.forceUpdate ?? 0) + 1 }),
    }));
  }

  setAvailability(nodeId: string, availability: NodeSpec_Availability): Promise<void> {
    return this.alterNode(nodeId, (spec) => ({ ...spec, availability }));
  }

  async alterNode(nodeId: string, change: (spec: NodeSpec) => NodeSpec): Promise<void> {
    const { node } = await this.call(ControlService.GetNode, makeGetNodeRequest({ nodeId }));
    const spec = change(makeNodeSpec(node?.spec));
    const nodeVersion = node?.meta?.version;
    this.#process.log.info("availability", { nodeId, state: String(spec.availability) });
    const request = makeUpdateNodeRequest({ nodeId, nodeVersion, spec });
    await this.call(ControlService.UpdateNode, request);
  }

  /** Promotes a worker or demotes a manager. */
  async changeRole(nodeId: string): Promise<void> {
    const { node } = await this.call(ControlService.GetNode, makeGetNodeRequest({ nodeId }));
    const { MANAGER, WORKER } = NodeRole;
    const desiredRole = node?.spec?.desiredRole === MANAGER ? WORKER : MANAGER;
    const spec = makeNodeSpec({ ...node?.spec, desiredRole });
    this.#process.log.info("role", { nodeId, state: String(desiredRole) });
    const request = makeUpdateNodeRequest({ nodeId, nodeVersion: node?.meta?.version, spec });
    await this.call(ControlService.UpdateNode, request);
  }

  async removeNode(nodeId: string): Promise<void> {
    this.#process.log.info("remove node", { nodeId });
    await this.call(ControlService.RemoveNode, makeRemoveNodeRequest({ nodeId, force: true }));
  }

  async nodeIds(): Promise<readonly string[]> {
    const { nodes } = await this.call(ControlService.ListNodes, makeListNodesRequest());
    return nodes.map(({ id }) => id);
  }

  /** Deletes a random task directly, without changing its service. */
  async removeSomeTask(prng: Prng): Promise<void> {
    const { tasks } = await this.call(ControlService.ListTasks, makeListTasksRequest());
    if (tasks.length === 0) return;
    const { id } = prng.pick(tasks);
    this.#process.log.info("remove task", { taskId: id });
    await this.call(ControlService.RemoveTask, makeRemoveTaskRequest({ taskId: id }));
  }

  /**
   * Runs random actions at random intervals until `signal` aborts. Failed actions are not retried.
   */
  async work(
    workload: Workload,
    prng: Prng,
    meanGapMs: number,
    signal: AbortSignal,
  ): Promise<void> {
    while (!signal.aborted) {
      await this.#process.clock.sleep(prng.unit() * 2 * meanGapMs, signal);
      const { act } = drawAction(workload, prng);
      if (!signal.aborted) await this.attempt(() => act(this, prng));
    }
  }

  /** Sets all nodes to active, retrying until that succeeds. */
  async activateAll(signal: AbortSignal): Promise<void> {
    const activate = async (): Promise<void> => {
      for (const nodeId of await this.nodeIds()) {
        await this.setAvailability(nodeId, NodeSpec_Availability.ACTIVE);
      }
    };
    while (!signal.aborted && !(await this.attempt(activate))) {
      await this.#process.clock.sleep(RETRY_MS, signal);
    }
  }

  /** Returns true if `work` succeeds. An OperationalError is logged instead of thrown. */
  async attempt(work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
      return true;
    } catch (error) {
      if (!(error instanceof OperationalError)) throw error;
      this.#process.log.info("a change failed", { error, reason: error.code });
      return false;
    }
  }

  /** Calls any manager, with a timeout in case it has died. */
  call<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      const controller = new AbortController();
      const cancel = this.#process.clock.after(CALL_MS, () => {
        reject(new OperationalError("deadlineExceeded", `No answer within ${CALL_MS} ms`));
        controller.abort();
      });
      const channel = this.#control();
      if (channel === undefined) {
        cancel();
        reject(new OperationalError("failedPrecondition", "No manager is available"));
        return;
      }
      channel
        .unary(method, request, { signal: controller.signal })
        .then(resolve, reject)
        .finally(cancel);
    });
  }

  /** Reads a server stream to its end, or cancels it after `limitMs`. */
  async read<Request, Response>(
    method: ServerStreamMethod<Request, Response>,
    request: Request,
    limitMs: number,
    onMessage: (message: Response) => void = () => undefined,
  ): Promise<void> {
    const channel = this.#control();
    if (!channel) throw new OperationalError("failedPrecondition", "No manager is available");
    const read = async (signal: AbortSignal): Promise<void> => {
      for await (const each of channel.serverStream(method, request, { signal })) onMessage(each);
    };
    await withDeadline(this.#process.clock, limitMs, new AbortController().signal, (signal) =>
      unlessAborted(read(signal), signal),
    );
  }

  async write<Request, Response>(
    method: ClientStreamMethod<Request, Response>,
    messages: readonly Request[],
  ): Promise<Response> {
    const channel = this.#control();
    if (!channel) throw new OperationalError("failedPrecondition", "No manager is available");
    const call = channel.clientStream(method, { signal: new AbortController().signal });
    for (const message of messages) await call.send(message);
    return call.finish();
  }

  /** Runs a change and records its outcome in the history. */
  async #change<T>(name: string, request: Request, change: () => Promise<T>): Promise<T> {
    const { done, refused } = this.history.ask(name, request);
    this.#process.log.info("change", { reason: `${name}: ${JSON.stringify(request)}` });
    try {
      const answer = await change();
      done();
      return answer;
    } catch (error) {
      if (!UNKNOWN_OUTCOME.has(errorCodeOf(error))) refused();
      throw error;
    }
  }
}

export function replicatedSpec(
  name: string,
  replicas: number,
  container: Partial<ContainerSpec>,
): ServiceSpec {
  return makeServiceSpec({
    annotations: makeAnnotations({ name }),
    task: makeTaskSpec({ container: makeContainerSpec({ image: "busybox", ...container }) }),
    replicated: makeReplicatedService({ replicas }),
  });
}
