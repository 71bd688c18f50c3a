import { restoreCommand } from "../../../backups/cli/volume-restore.ts";
import { VOLUME_COMMANDS } from "../../../volumes/cli/volume.ts";
import { entryOf, type CommandGroup } from "../../command.ts";

export const volume: CommandGroup = {
  name: "volume",
  summary: "Find, move, back up and remove the services' data",
  commands: [...VOLUME_COMMANDS, restoreCommand].map(entryOf),
};
