import { command } from "../fields/read-service.ts";
import { flag, list, pairs, record, text, type ReadResult } from "../fields/read.ts";

/** Source: Compose Specification, services, pre_start. */
const step = record({
  command,
  image: text,
  user: text,
  privileged: flag,
  working_dir: text,
  environment: pairs<null>(null),
  per_replica: flag,
});

export type PreStartStep = NonNullable<ReadResult<typeof step>>;

export const preStart = list(step);
