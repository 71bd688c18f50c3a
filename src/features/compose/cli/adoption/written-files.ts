import { objectIn } from "../../../../base/json.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { ContainerDetails } from "../../../../cli/engine-api/container.ts";
import { containerNameOf, keyOf } from "../../core/up/adoption.ts";
import type { Project } from "../files/read-project.ts";

/** Refuses to make a read-only copy of a file that a container of Compose seems to write. */
export async function checkWrittenFiles(
  context: CommandContext,
  written: Project,
  resolved: Project,
  containers: readonly ContainerDetails[],
): Promise<void> {
  for (const container of containers) {
    const key = keyOf(container);
    const { configs = [], secrets = [] } = resolved.model.services.get(key) ?? {};
    for (const use of written.model.services.get(key)?.volumes ?? []) {
      const { source = "", target, read_only: isReadOnly } = use;
      const travels = [...configs, ...secrets].some((each) => each.target === target);
      if (travels && isReadOnly !== true && (await hasChanged(context, container, target)))
        refuse(
          `services.${key}.volumes: ${source} has changed since ${containerNameOf(container)} was created, and would become a read-only copy: add :rw if the container writes it, or else :ro`,
        );
    }
  }
}

async function hasChanged(
  { client }: CommandContext,
  { Id: id, Created: created }: ContainerDetails,
  path: string,
): Promise<boolean> {
  const response = await client.forward({
    method: "HEAD",
    path: `/v${await client.version()}/containers/${id}/archive`,
    query: { path },
  });
  const header = String(response.resume().headers["x-docker-container-path-stat"] ?? "");
  const { mtime } = objectIn(Buffer.from(header, "base64").toString()) ?? {};
  return typeof mtime === "string" && Date.parse(mtime) > Date.parse(created);
}
