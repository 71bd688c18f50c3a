import type { ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { type RecordedPaths, UNKNOWN, formatRecords, parseRecords } from "./path-records.ts";

/** Records that rewound volumes may have the files of these specs again. The next `up` would take them for data. */
export function rewoundPaths(
  specs: readonly ServiceSpec[],
  rewound: readonly string[],
  recorded: RecordedPaths = {},
): RecordedPaths {
  const changed = parseRecords(recorded).flatMap((record) => {
    const { name, digest, pending } = record;
    const released = specs.flatMap(({ TaskTemplate: { ContainerSpec: container } }) =>
      container?.Mounts?.some(({ Source }) => Source === name)
        ? (LABELS.sentFiles.read(container.Labels)?.split(",") ?? [])
        : [],
    );
    if (!rewound.includes(name) || released.includes(digest) || ["", UNKNOWN].includes(digest))
      return [];
    const possible = new Set([...pending.split(","), ...released].filter(Boolean));
    return { ...record, pending: [...possible].join(), isWritten: false };
  });
  return { ...recorded, ...formatRecords(changed) };
}
