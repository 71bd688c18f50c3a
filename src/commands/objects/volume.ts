import { restoreCommand } from "../../features/backups/cli/volume-restore.ts";
import { failoverCommand } from "../../features/standby/cli/failover.ts";
import { historyCommand } from "../../features/standby/cli/history.ts";
import { VOLUME_COMMANDS } from "../../features/volumes/cli/volume.ts";
import { entryOf, type CommandGroup } from "../../cli/command.ts";
import { copiesEntry } from "../../features/standby/cli/copies.ts";

export const volume: CommandGroup = {
  name: "volume",
  summary: "Find, move, back up and remove the services' data",
  commands: [...VOLUME_COMMANDS, failoverCommand, historyCommand, restoreCommand]
    .map(entryOf)
    .concat(copiesEntry),
};
