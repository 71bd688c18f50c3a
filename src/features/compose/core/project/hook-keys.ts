import { command } from "../fields/read-service.ts";
import { flag, list, pairs, record, text } from "../fields/read.ts";

/** Source: Compose Specification, services, post_start. */
const hooks = list(
  record({
    command,
    user: text,
    privileged: flag,
    working_dir: text,
    environment: pairs<null>(null),
  }),
);

export const HOOK_FIELDS = { post_start: hooks, pre_stop: hooks };
