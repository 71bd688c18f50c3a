import { withoutExtraSlashes } from "../../model/task/shared-storage.ts";
import { fieldOf, membersOf, textOf, type Json } from "../networks/networked-container.ts";

export interface ContainerMount {
  /** A volume's name, or a path that begins with a slash. */
  readonly source: string;
  readonly target: string;
  readonly isWritable: boolean;
}

/** Reads the volumes and bind mounts of a create request. */
export function requestedMounts(body: Json): readonly ContainerMount[] {
  const host = membersOf(fieldOf(body, "hostconfig"));
  const bound = itemsOf(host, "binds").flatMap((each) => {
    const [source, target, options = ""] = textOf(each).split(":");
    return target === undefined ? [] : mountOf(source, target, !options.split(",").includes("ro"));
  });
  const mounted = itemsOf(host, "mounts")
    .map(membersOf)
    .filter((each) => ["volume", "bind"].includes(textOf(fieldOf(each, "type"))))
    .map((each) =>
      mountOf(fieldOf(each, "source"), fieldOf(each, "target"), fieldOf(each, "readonly") !== true),
    );
  return [...bound, ...mounted].filter(({ source }) => source !== "");
}

/** Reads the mounts of an existing container, including those of `--volumes-from`. */
export function inspectedMounts(container: Json): readonly ContainerMount[] {
  return itemsOf(container, "mounts")
    .map(membersOf)
    .map(({ Name, Source, Destination, RW }) => mountOf(Name ?? Source, Destination, RW === true))
    .filter(({ source }) => source !== "");
}

function mountOf(written: unknown, target: unknown, isWritable: boolean): ContainerMount {
  const text = textOf(written);
  const source = text.startsWith("/") ? withoutExtraSlashes(text) : text;
  return { source, target: textOf(target), isWritable };
}

function itemsOf(json: Json, field: string): readonly unknown[] {
  return [fieldOf(json, field) ?? []].flat();
}
