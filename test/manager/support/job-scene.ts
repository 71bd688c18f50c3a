import { controlCalls } from "../../../src/manager/control-api/control.ts";
import { JOB_HISTORIES } from "../../../src/manager/replicated-store/records/job-histories.ts";
import {
  JobRun_State,
  NodeRole,
  TaskState,
  UpdateServiceRequest_Rollback,
  makeAnnotations,
  makeCreateServiceRequest,
  makeExplainRequest,
  makeReplicatedJob,
  makeUpdateServiceRequest,
  type JobRun,
  type ServiceSpec,
  type Task,
} from "../../../src/model/generated/types.ts";
import { localChannel } from "../../../src/node/manager/local-channel.ts";
import type { UnaryMethod } from "../../../src/system/rpc.ts";
import {
  ChangesService,
  ControlService,
  ExplanationsService,
  JobsService,
} from "../../../src/wire/generated/services.ts";
import { BoardScene, never } from "../../board/scene.ts";
import { SimCertificates } from "../../simulator/certificates.ts";
import { node } from "../../support/build.ts";
import { webService } from "./cluster.ts";

export const MINUTE = 60_000;
export const HOUR = 60 * MINUTE;

/** Keys are what follows `skein.schedule`, such as "" or ".overlap". */
type Settings = Readonly<Record<string, string>>;

export function withSchedule(spec: ServiceSpec, settings: Settings): ServiceSpec {
  const added = Object.entries(settings).map(([key, value]) => [`skein.schedule${key}`, value]);
  const labels = { ...spec.annotations.labels, ...(Object.fromEntries(added) as Settings) };
  return { ...spec, annotations: makeAnnotations({ name: "backup", labels }) };
}

/** A cluster with one job, which is changed through the Control service. */
export class JobScene extends BoardScene {
  id = "";
  /** Each run that began, in order. Unlike the history, it is never shortened. */
  readonly starts: JobRun[] = [];
  /** The state in which a task ends as soon as it runs. Undefined keeps it running. */
  exit: TaskState | undefined = TaskState.COMPLETE;

  constructor(seed = 1, time = "2027-01-10T12:00:30Z") {
    super(seed, [node("n1"), node("n2")]);
    this.setClock(Date.parse(time));
    this.agents.exitState = () => this.exit;
    this.store.onCommit(() => {
      const run = this.runs().find(({ state }) => state === JobRun_State.RUNNING);
      if (run && run.number !== this.starts.at(-1)?.number) this.starts.push(run);
    });
  }

  setClock(wallMs: number): void {
    this.process.clock.stepWall(wallMs - this.process.clock.wallMs());
  }

  async create(settings: Settings, fields: Partial<ServiceSpec> = {}): Promise<void> {
    const replicatedJob = makeReplicatedJob({ totalCompletions: 1, maxConcurrent: 1 });
    const base = webService(0, { spec: { replicated: undefined, replicatedJob, ...fields } }).spec;
    const request = makeCreateServiceRequest({ spec: withSchedule(base, settings) });
    this.id = (await this.#call(ControlService.CreateService, request)).service!.id;
  }

  async edit(change: (spec: ServiceSpec) => ServiceSpec): Promise<void> {
    const { id: serviceId, spec, meta } = this.service(this.id);
    const request = { serviceId, serviceVersion: meta.version, spec: change(spec) };
    await this.#call(ControlService.UpdateService, makeUpdateServiceRequest(request));
  }

  /** Returns to the revision, or else to the previous spec. */
  async rollBack(revision?: number): Promise<void> {
    const { id: serviceId, spec, meta } = this.service(this.id);
    const rollback = UpdateServiceRequest_Rollback.PREVIOUS;
    const request = { serviceId, serviceVersion: meta.version, spec, rollback };
    if (revision === undefined)
      await this.#call(ControlService.UpdateService, makeUpdateServiceRequest(request));
    else await this.#call(ChangesService.Restore, { serviceId, revision });
  }

  async request(replace = false): Promise<number> {
    return (await this.#call(JobsService.Run, { serviceId: this.id, replace })).number;
  }

  async renew(isAttached: boolean): Promise<void> {
    await this.#call(JobsService.Renew, { serviceId: this.id, isAttached });
  }

  async explain(): Promise<string> {
    const request = makeExplainRequest({ serviceId: this.id });
    return (await this.#call(ExplanationsService.Explain, request)).sentences.join(" ");
  }

  /** Lets the running tasks end in `state`, and all later ones too. */
  async finishTasks(state: TaskState = TaskState.COMPLETE): Promise<void> {
    this.exit = state;
    for (const { nodeId } of this.running(this.id)) this.agents.plugIn(nodeId);
    await this.sim.advance(2000);
  }

  runs(): readonly JobRun[] {
    return this.store.view((tx) => JOB_HISTORIES.get(tx, this.id)?.runs ?? []);
  }

  /** Formats the history, such as `1 succeeded, skipped`. */
  summary(): string {
    const names = Object.keys(JobRun_State);
    return this.runs()
      .map(({ number, state, startedMs }) =>
        `${startedMs > 0 ? number : ""} ${names[state]}`.trim(),
      )
      .join(", ")
      .toLowerCase();
  }

  /** Returns the scheduled times of the runs that began, as `hh:mm` in UTC. */
  startTimes(): string {
    return this.starts
      .map((run) => new Date(run.scheduledMs).toISOString().slice(11, 16))
      .join(" ");
  }

  jobTasks(): readonly Task[] {
    return this.tasks(this.id);
  }

  #call<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    const { clock, entropy } = this.process;
    const certificates = new SimCertificates(clock, entropy);
    const routes = controlCalls({
      store: this.store,
      clock,
      entropy,
      certificates,
      members: () => [],
    });
    const channel = localChannel(routes, {
      nodeId: "n1",
      role: NodeRole.MANAGER,
      organization: "c",
    });
    return this.sim.finish(channel.unary(method, request, { signal: never }));
  }
}
