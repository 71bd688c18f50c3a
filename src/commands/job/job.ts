import { entryOf, type CommandGroup } from "../../cli/command.ts";
import { list } from "./job-list.ts";
import { logs } from "./job-logs.ts";
import { run } from "./job-run.ts";

export const job: CommandGroup = {
  name: "job",
  summary: "List and run scheduled jobs, and read their logs",
  commands: [list, run, logs].map(entryOf),
};
