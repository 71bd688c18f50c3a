import { deepEqual } from "../../base/object/deep-equal.ts";
import {
  makeProjectState,
  type ProjectRecord,
  type ProjectState,
  type Release,
  type ReleaseDependency,
  type UpdateProjectRequest,
} from "../../model/generated/types.ts";

export interface RecordWriter {
  send(update: Partial<UpdateProjectRequest>): Promise<void>;
  confirm(): Promise<void>;
}

/** A project's record during one command. Without a writer, changes stay in memory. */
export class HeldProject {
  /** Undefined if the managers keep no records. */
  record: ProjectState | undefined;
  /** The releases before this command, oldest first. */
  readonly releases: readonly Release[];
  readonly #writer: RecordWriter | undefined;

  constructor(project: ProjectRecord | undefined, writer?: RecordWriter) {
    this.record = project && (project.state ?? makeProjectState());
    this.releases = project?.releases ?? [];
    this.#writer = writer;
  }

  /** Replaces the given lists. */
  async update(lists: Partial<ProjectState>): Promise<void> {
    const state = this.record && { ...this.record, ...lists };
    if (deepEqual(state, this.record)) return;
    this.record = state;
    await this.#writer?.send({ state });
  }

  /** Begins this command's release or sets its result, and replaces the given lists atomically. */
  async report(
    release: Release,
    lists: Partial<ProjectState>,
    dependencies: readonly ReleaseDependency[],
  ): Promise<void> {
    this.record &&= { ...this.record, ...lists };
    await this.#writer?.send({ state: this.record, release, dependencies });
  }

  async remove(): Promise<void> {
    this.record &&= makeProjectState();
    await this.#writer?.send({ clear: true });
  }

  /** Rejects if the lock is lost, as after a laptop's sleep. Call it before a change. */
  async confirm(): Promise<void> {
    await this.#writer?.confirm();
  }
}
