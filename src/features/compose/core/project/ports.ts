import { editAll, fieldOf, mapAt, onText } from "../edit.ts";
import { ports, type PublishedPort } from "../fields/read-port.ts";
import type { Read } from "../fields/read.ts";
import { Report } from "../report.ts";

export const projectPorts: Read<readonly PublishedPort[]> = (node, context) => {
  // Compose publishes one free port of a range. Replicas share a port here, so the first is enough.
  const edited = editAll(mapAt(node.at, { ports: node }), [
    ["ports.*.published", onText((range) => range.replace(/^(\d+)-\d+$/, "$1"))],
    ["ports.*.app_protocol", () => undefined],
  ]);
  // The reader's warnings compare Skein with `docker stack deploy`.
  const scratch = new Report();
  const read = ports(fieldOf(edited, "ports") ?? node, { ...context, report: scratch });
  context.report.errors.push(...scratch.errors);
  for (const [path, value] of scratch.typedValues) {
    if (!path.endsWith(".published")) context.report.typedValues.set(path, value);
  }
  return read;
};
