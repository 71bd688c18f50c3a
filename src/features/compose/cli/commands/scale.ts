import { defineCommand, orRefuse, refuse } from "../../../../cli/command.ts";
import { switchFlag } from "../../../../cli/flags/flag.ts";
import { parseReplicas, withScales } from "../../core/up/scale.ts";
import { readProject } from "../files/read-project.ts";
import {
  PROJECT_FLAGS,
  ROLLOUT_FLAGS,
  TAKE_LOCK_FLAG,
  timeoutOf,
} from "../project/project-flags.ts";
import { upProject } from "../up/up-project.ts";
import { withProgress } from "./output.ts";
import { withServices } from "../../core/up/select-services.ts";

export const scale = defineCommand({
  name: "scale",
  usage: "[OPTIONS] SERVICE=REPLICAS [SERVICE=REPLICAS...]",
  summary: "Set the replica counts of services until the next up",
  details:
    "Acts like up --no-build --scale for these services, so it also deploys their changes in the files.",
  examples: [["skein compose scale web=3 worker=0", "Scale two services"]],
  seeAlso: ["skein service scale   change only the count"],
  arity: { least: 1, most: Infinity },
  flags: {
    ...PROJECT_FLAGS,
    noDeps: switchFlag("no-deps", "Do not deploy the dependencies of the services"),
    ...ROLLOUT_FLAGS,
    takeLock: TAKE_LOCK_FLAG,
  },
  run: async (context, flags, operands) => {
    const scales = operands.map((text) => {
      const parsed = parseReplicas(text);
      return parsed.ok
        ? parsed.value
        : refuse(`invalid argument ${JSON.stringify(text)}: ${parsed.error}`);
    });
    const services = scales.map(([key]) => key);
    const project = await readProject(context, flags, services);
    const scaled = orRefuse(withScales(project.model.services, scales, "scale"));
    await upProject(withProgress(context, flags), withServices(project, scaled), {
      services,
      noBuild: true,
      noDeps: flags.noDeps === true,
      withRegistryAuth: flags.withRegistryAuth === true,
      takeLock: flags.takeLock === true,
      timeout: timeoutOf(flags),
    });
  },
});
