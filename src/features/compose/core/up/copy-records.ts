import type { ProjectCopy } from "../../../../model/generated/types.ts";
import type { DataCopy } from "./data-copies.ts";

type Records = readonly ProjectCopy[];
type Existing = Pick<ReadonlySet<string>, "has">;

/** True for a copy in either direction. */
export function isBetween({ name, source }: ProjectCopy, { from, to }: DataCopy): boolean {
  return [name, source].includes(from.name) && [name, source].includes(to.name);
}

/** Returns the volumes and directories that a series of copies connects with `name`. */
export function versionsOf(records: Records, name: string): readonly string[] {
  const groups = records.map((each) => [each.name, each.source, ...each.versions]);
  const names = new Set(groups.filter((group) => group.includes(name)).flat());
  return [...names].filter((each) => each !== "" && each !== name);
}

export function withCopy(records: Records, copy: DataCopy, fingerprint: string): Records {
  const [name, source] = [copy.to.name, copy.from.name];
  const versions = versionsOf(records, source).filter((each) => each !== name);
  const others = records.filter((each) => each.name !== name && !isBetween(each, copy));
  return [...others, { name, source, fingerprint, versions }];
}

export function withoutDeleted(records: Records, existing: Existing): Records {
  return records
    .map((each) => ({
      ...each,
      source: existing.has(each.source) ? each.source : "",
      versions: each.versions.filter((name) => existing.has(name)),
    }))
    .filter(
      ({ name, source, versions }) => source !== "" || (existing.has(name) && versions.length > 0),
    );
}

/** A declined copy is neither resumed nor taken as current. If it was finished, it remains a version of the data. */
export function withoutDeclined(
  records: Records,
  declined: readonly DataCopy[],
  existing: Existing,
): Records {
  return records.flatMap((each) => {
    if (!declined.some((copy) => isBetween(each, copy))) return each;
    return each.fingerprint !== "" && existing.has(each.name)
      ? { ...each, source: "", versions: [...each.versions, each.source] }
      : [];
  });
}
