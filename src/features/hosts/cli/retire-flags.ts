import { refuse } from "../../../cli/command.ts";
import { durationFlag, switchFlag, valueFlag } from "../../../cli/flags/flag.ts";
import type { FlagValues } from "../../../cli/flags/parse-flags.ts";
import { parseLogin } from "./logins.ts";
import { SKIP_ENTRY_FLAG } from "./withdraw.ts";

/** The flags with which `node rm` and `node replace` retire a running host. */
export const RETIRE_FLAGS = {
  moveVolumes: switchFlag(
    "move-volumes",
    "Retire a running node: first move all its volumes and tasks to other nodes",
  ),
  ssh: valueFlag(
    "ssh",
    "With --move-volumes: the nodes' login, with {address} or {hostname} (default: that of 'node add')",
    parseLogin,
    { takes: "string" },
  ),
  timeout: durationFlag(
    "timeout",
    "With --move-volumes: longest wait for jobs, tasks or a new standby (default 15m)",
  ),
  skipEntry: SKIP_ENTRY_FLAG,
};

export type RetireFlags = FlagValues<typeof RETIRE_FLAGS> & {
  readonly force?: boolean;
  readonly plan?: boolean;
  readonly yes?: boolean;
};

export function checkRetireFlags(flags: RetireFlags): void {
  for (const key of ["ssh", "timeout", "skipEntry"] as const)
    if (flags[key] !== undefined && flags.moveVolumes !== true)
      refuse(`--${RETIRE_FLAGS[key].name} needs --move-volumes`);
  if (flags.timeout !== undefined && flags.timeout <= 0) refuse("--timeout must be more than 0");
}
