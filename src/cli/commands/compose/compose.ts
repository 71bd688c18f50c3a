import type { CommandGroup } from "../../command.ts";

/** Commands on Compose projects. They follow `docker compose`. */
export const compose: CommandGroup = {
  name: "compose",
  summary: "Run a Compose project as it is",
  commands: [
    {
      name: "config",
      summary: "Check the project and print it as one file",
      load: async () => (await import("./compose-config.ts")).config,
    },
  ],
};
