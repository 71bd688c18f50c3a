import { deepEqual } from "../../../../base/object/deep-equal.ts";
import {
  makeProjectState,
  type ProjectRecord,
  type ProjectState,
  type Release,
  type ReleaseDependency,
  type UpdateProjectRequest,
  type LostRun,
  type UpdateProjectResponse,
  type Trial,
} from "../../../../model/generated/types.ts";
import { trustedState, withChange } from "../../../../model/projects/delegation.ts";
import type { StackTrust } from "../../core/up/stack-trust.ts";
import { isOpenTrial, unprovenServices } from "../../../../model/projects/trials.ts";
import { RESULTS } from "../../../../model/projects/releases.ts";

export interface RecordWriter {
  send(update: Partial<UpdateProjectRequest>): Promise<UpdateProjectResponse>;
  confirm(): Promise<void>;
}

/** A project's record during one command. Without a writer, changes stay in memory. */
export class HeldProject {
  /** The releases before this command, oldest first. */
  readonly releases: readonly Release[];
  readonly lostRuns: readonly LostRun[];
  /** The point that this command has taken before it planned its services. */
  point: "release" | "early" | undefined;
  /** The trial that was open at the start of this command, or that its release has opened. */
  trial: Trial | undefined;
  /** True if the last release has failed its trial, and some of its changes have stayed. */
  readonly hasFailedChanges: boolean;
  /** Set for an admin's command in a project that deployers change too. */
  readonly trust: StackTrust | undefined;
  readonly #writer: RecordWriter | undefined;
  #states: { readonly state: ProjectState; readonly adminState?: ProjectState } | undefined;

  constructor(project: ProjectRecord | undefined, writer?: RecordWriter, trust?: StackTrust) {
    const adminState = trust && project?.adminState;
    this.#states = project && {
      state: project.state ?? makeProjectState(),
      ...(adminState && { adminState }),
    };
    this.releases = project?.releases ?? [];
    this.lostRuns = project?.lostRuns ?? [];
    this.trial = isOpenTrial(project?.trial) ? project.trial : undefined;
    this.hasFailedChanges = !!project && !this.trial && unprovenServices(project).length > 0;
    this.trust = trust;
    this.#writer = writer;
  }

  /** Undefined if the managers keep no records. */
  get record(): ProjectState | undefined {
    const { state, adminState } = this.#states ?? {};
    return state && adminState && this.trust
      ? trustedState({ state, adminState }, this.trust)
      : state;
  }

  /** The images that a deployer's command would use. */
  get deployersImages(): ProjectState["images"] {
    return this.#states?.state.images ?? [];
  }

  /** Replaces the given lists. */
  async update(lists: Partial<ProjectState>): Promise<void> {
    const before = this.#states;
    this.#apply(lists);
    if (!deepEqual(before, this.#states)) await this.#writer?.send({ ...this.#states });
  }

  /** Begins this command's release or sets its result, and replaces the given lists atomically. Scaling opens no trial. */
  async report(
    release: Release,
    lists: Partial<ProjectState>,
    dependencies: readonly ReleaseDependency[],
    { onlyScales = false } = {},
  ): Promise<void> {
    this.#apply(lists);
    const asksPages = release.result === RESULTS.running && release.restored === 0 && !onlyScales;
    const answer = await this.#writer?.send({ ...this.#states, release, dependencies, asksPages });
    if (release.result === RESULTS.running)
      this.trial = isOpenTrial(answer?.trial) ? answer.trial : undefined;
  }

  /** Has the leader probe the project's sites again, and returns the trial with their answers. */
  async askPages(): Promise<Trial | undefined> {
    return (await this.#writer?.send({ asksPages: true }))?.trial;
  }

  async remove(): Promise<void> {
    this.#states &&= { state: makeProjectState() };
    await this.#writer?.send({ clear: true });
  }

  /** Rejects if the lock is lost, as after a laptop's sleep. Call it before a change. */
  async confirm(): Promise<void> {
    await this.#writer?.confirm();
  }

  #apply(lists: Partial<ProjectState>): void {
    const { record, trust } = this;
    if (!record) return;
    const next = { ...record, ...lists };
    const { state = next, adminState } = this.#states ?? {};
    this.#states =
      adminState && trust ? withChange({ state, adminState }, next, trust) : { state: next };
  }
}
