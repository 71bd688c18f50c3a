import { lostRunsOf } from "../../../manager/volumes/core/lost-runs.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import { formatCaller, type Caller } from "../../../model/access/caller.ts";
import { onBehalfOf, type ControlDeps } from "../../../manager/control-api/control-deps.ts";
import {
  PROJECTS,
  ROLLBACK_POINTS,
  STACK_DEPLOYERS,
  CUTOVERS,
} from "../../../manager/replicated-store/records/project-records.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import { invalid, notFound, precondition } from "../../../manager/validation/refuse.ts";
import {
  makeProjectLock,
  makeProjectRecord,
  type LockProjectRequest,
  type LockProjectResponse,
  type ProjectRecord,
  makeProjectState,
  type Service,
} from "../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { timestampOf } from "../../../model/time.ts";
import type { Clock } from "../../../system/clock.ts";
import { serve, type Route } from "../../../system/rpc.ts";
import { ProjectsService } from "../../../wire/generated/services.ts";
import { LOCK_TTL_MS, reportedRecord } from "../../../model/projects/releases.ts";
import { keepsLock, withoutReplacedRewinds } from "../core/up/cutover-rules.ts";
import { readRollbackPoint, withPromotion, servicesOf } from "./rollback-points.ts";
import { updateProject } from "./update-project.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { refusePreview } from "../../../manager/access/previews.ts";
import { PREVIEWS } from "../../../manager/access/token-records.ts";
import { answeredTrial } from "./open-trial.ts";

/** Each project is a series of the metrics. */
const MAX_PROJECTS = 1000;
const MAX_TEXT_CHARS = 255;
const PROJECT_NAME = /^[a-z0-9][a-z0-9_-]*$/;

export function projectCalls({ store, clock }: ControlDeps): readonly Route[] {
  const locks = new ProjectLocks(clock);
  const noteRenewal = (name: string): void =>
    store.view((tx) => void locks.isHeld(PROJECTS.get(tx, name)));
  return [
    serve(ProjectsService.List, async ({ name }) => ({
      projects: store.view((tx) =>
        (name === "" ? withUnrecorded(tx) : [PROJECTS.get(tx, name) ?? []].flat()).map((each) => {
          // A plan takes no lock.
          const record = name === "" ? each : withLosses(tx, withAdminState(tx, each));
          return reportedRecord(withPromotion(tx, record), locks.isHeld(each));
        }),
      ),
    })),
    serve(ProjectsService.Lock, async (request, context) => {
      const options = onBehalfOf(context);
      const { caller } = options;
      const response = await store.update((tx) => locks.acquire(tx, request, caller), options);
      noteRenewal(request.name);
      return response;
    }),
    serve(ProjectsService.Update, async (request, context) => {
      // The specs of a release can exceed one log entry. They are written before the record.
      const options = { ...onBehalfOf(context), divisible: true };
      await store.update((tx) => updateProject(tx, request, options.caller), options);
      noteRenewal(request.name);
      if (!request.asksPages) return {};
      return { trial: await answeredTrial({ store, clock }, request.name, context.signal) };
    }),
    serve(ProjectsService.GetRelease, async ({ name, number }) =>
      store.view((tx) => {
        const point = ROLLBACK_POINTS.get(tx, `${name}.${number}`);
        return readRollbackPoint(tx, point ?? notFound("successful release", String(number)));
      }),
    ),
  ];
}

/** Adds what follows from the times at which the project's data went back. */
function withLosses(tx: ReadTx, project: ProjectRecord): ProjectRecord {
  const view = volumeView(tx);
  return {
    ...project,
    releases: withoutReplacedRewinds(project.releases, (name) => view.homes.get(name)?.losses),
    lostRuns: lostRunsOf(view, project.name, servicesOf(tx, project.name)),
  };
}

/** Sets the admins' state aside before a deployer can change it, or an admin's command adopts a deployer's services. */
function withAdminState(tx: ReadTx, project: ProjectRecord): ProjectRecord {
  const deployer = project.deployer || (STACK_DEPLOYERS.get(tx, project.name)?.caller ?? "");
  if (project.adminState) return { ...project, deployer };
  // Earlier releases left only this label.
  const isConfined = ({ spec }: Service): boolean => LABELS.confined.key in spec.annotations.labels;
  if (deployer === "" && !servicesOf(tx, project.name).some(isConfined)) return project;
  return { ...project, deployer, adminState: project.state ?? makeProjectState() };
}

/** A project of an older client has no record, and nothing distinguishes it from a stack. */
function withUnrecorded(tx: ReadTx): readonly ProjectRecord[] {
  const stacks = tx.services
    .all()
    .flatMap(({ spec }) => spec.annotations.labels[STACK_LABEL] ?? []);
  return [...new Set([...PROJECTS.keys(tx), ...stacks.filter((name) => PROJECT_NAME.test(name))])]
    .sort()
    .map((name) => PROJECTS.get(tx, name) ?? makeProjectRecord({ name }));
}

/** Every grant and renewal is a write, so a deposed leader cannot make one. No clocks are compared. */
class ProjectLocks {
  readonly #clock: Clock;
  /** Monotonic time at which this manager first saw each record. A renewal is a new object. */
  readonly #seenAtMs = new WeakMap<ProjectRecord, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  isHeld(project: ProjectRecord | undefined): boolean {
    if (project?.lock?.cutover) return true;
    if (!project?.lock || project.lock.isReleased) return false;
    const nowMs = this.#clock.monotonicMs();
    const seenAtMs = this.#seenAtMs.get(project) ?? nowMs;
    this.#seenAtMs.set(project, seenAtMs);
    return nowMs - seenAtMs < LOCK_TTL_MS;
  }

  acquire(tx: WriteTx, request: LockProjectRequest, by: Caller): LockProjectResponse {
    const { name, lockId: id, command, author } = request;
    const texts = { name, LockID: id, Command: command, Author: author };
    for (const [field, { length }] of Object.entries(texts)) {
      if (length === 0 || length > MAX_TEXT_CHARS)
        invalid(`${field}: use 1 to ${MAX_TEXT_CHARS} characters`);
    }
    if (!PROJECT_NAME.test(name))
      invalid("name: use lowercase letters, digits, dashes and underscores");
    // Its writes would be refused too, but only after the build.
    if (command === "up" && !by.stacks && PREVIEWS.get(tx, name)) refusePreview(name);
    const stored = PROJECTS.get(tx, name);
    const isTaken = stored?.lock?.id !== id && this.isHeld(stored);
    const cutover = CUTOVERS.get(tx, name);
    const isBusy = cutover !== undefined && keepsLock(cutover, this.#clock.wallMs());
    // Releasing the lock makes the leader undo the adoption. The caller gets the lock only after that.
    if (request.take && stored?.lock && cutover?.phase === "watching")
      PROJECTS.put(tx, name, { ...stored, lock: { ...stored.lock, isReleased: true } });
    if (stored && (isBusy || (isTaken && !request.take)))
      return { isGranted: false, project: makeProjectRecord({ name, lock: stored.lock }) };
    if (!stored && PROJECTS.keys(tx).length >= MAX_PROJECTS)
      precondition(
        `a cluster has at most ${MAX_PROJECTS} projects: run skein down -v for old ones`,
      );
    const at = timestampOf(this.#clock.wallMs());
    const caller = formatCaller(by);
    const lock = makeProjectLock({ id, command, author, caller, at, isTaken });
    const locked = { ...withPromotion(tx, stored ?? makeProjectRecord({ name })), lock };
    const project = withAdminState(tx, by.stacks ? { ...locked, deployer: caller } : locked);
    if (cutover) CUTOVERS.remove(tx, name);
    PROJECTS.put(tx, name, project);
    return { isGranted: true, project: reportedRecord(withLosses(tx, project), true) };
  }
}
