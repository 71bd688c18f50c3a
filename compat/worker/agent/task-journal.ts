import { realClock } from "../../../src/system/real/clock.ts";
import type { Storage } from "../../../src/system/storage/storage.ts";
import { TaskJournal as Current } from "../../../src/worker/agent/tasks/task-journal.ts";

export class TaskJournal extends Current {
  constructor(storage: Storage) {
    super(storage, realClock);
  }
}
