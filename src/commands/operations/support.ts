import { writeFile } from "node:fs/promises";
import { resolve } from "node:path";
import { buffer } from "node:stream/consumers";
import { errorCodeOf, messageOf } from "../../base/errors.ts";
import { defineCommand, entryOf, refuse, type CommandGroup } from "../../cli/command.ts";
import { CURRENT_RELEASE } from "../../model/node/protocol-level.ts";

const dump = defineCommand({
  name: "dump",
  usage: "[FILE|-]",
  summary: "Write this node's diagnostics to an archive",
  details:
    "Collects versions, configuration, recent logs, metrics and kernel network tables. A manager " +
    "adds its Raft status, nodes, services and pending tasks, even without a quorum. Secrets, " +
    "keys and environment values are left out. Prints the file's name.",
  examples: [
    ["skein support dump", "Write skein-support-TIME.tar.gz"],
    ["skein support dump host1.tar.gz", "Choose the file"],
  ],
  seeAlso: ["skein doctor   check a host whose daemon does not start"],
  arity: { least: 0, most: 1 },
  flags: {},
  run: async ({ client, clock, stdout, folder }, _flags, [name]) => {
    if (name === "-" && stdout.isTerminal)
      refuse("The archive is binary: redirect it or name a file");
    const archive = await buffer(client.stream("/skein/support-dump")).catch((error: unknown) => {
      if (errorCodeOf(error) !== "notFound") throw error;
      return refuse(
        `The daemon at ${client.host} cannot write support dumps: upgrade skeind to ${CURRENT_RELEASE}`,
      );
    });
    if (name === "-") return stdout.writeBytes(archive);
    const time = new Date(clock.wallMs()).toISOString().replace(/[-:]|\.\d+/g, "");
    const file = name ?? `skein-support-${time}.tar.gz`;
    await writeFile(resolve(folder, file), archive, { flag: "wx", mode: 0o600 }).catch(
      (error: unknown) => refuse(`Cannot write ${file}: ${messageOf(error)}. Choose another file`),
    );
    stdout.write(`${file}\n`);
  },
});

export const support: CommandGroup = {
  name: "support",
  summary: "Collect diagnostics for a bug report",
  commands: [entryOf(dump)],
};
