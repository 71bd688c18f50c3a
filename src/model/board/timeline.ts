import { described, flag, list, number, object, oneOf, text, type TypeOf } from "./shape.ts";

const ENTRY = object(
  {
    key: text,
    kind: oneOf("incident", "release"),
    startMs: number,
    title: text,
    isBad: described(flag, "A site or a release has failed."),
    sites: list(text),
    subjects: described(
      list(text),
      "Ids of its nodes and services; names of its volumes and project.",
    ),
    notes: list(object({ text }, { atMs: number })),
  },
  { endMs: described(number, "Absent while an incident lasts.") },
);
export type TimelineEntry = TypeOf<typeof ENTRY>;

export const TIMELINE = described(list(ENTRY), "Newest first.");
