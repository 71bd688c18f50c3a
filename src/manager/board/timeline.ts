import { ageText } from "../../model/board/text.ts";
import type { TimelineEntry } from "../../model/board/timeline.ts";
import type { Incident, ProjectRecord } from "../../model/generated/types.ts";
import { authorOf, changesOf, reportedRecord, resultOf } from "../../model/projects/releases.ts";
import { timestampMs } from "../../model/time.ts";
import { requestsText } from "../../model/board/traffic.ts";
import { EXCEPT_CONFIRMED } from "../../model/status/standby-status.ts";

const MAX_ENTRIES = 300;

export function timelineOf(
  incidents: readonly Incident[],
  projects: readonly ProjectRecord[],
): readonly TimelineEntry[] {
  return [...incidents.map(incidentEntry), ...projects.flatMap(releaseEntries)]
    .sort((left, right) => right.startMs - left.startMs)
    .slice(0, MAX_ENTRIES);
}

function incidentEntry(incident: Incident): TimelineEntry {
  const { id, subjectId, startMs, endMs, cause, sites, outages, steps, lostWrites } = incident;
  const losses = lostWrites.map(({ volume, fromMs, toMs, keepsConfirmed }) => ({
    text: `${volume} lost up to ${ageText(toMs - fromMs + 999)} of writes${keepsConfirmed ? `, ${EXCEPT_CONFIRMED}` : ""}`,
  }));
  const requests = incident.requests
    ? [{ text: `Requests: ${requestsText(incident.requests)}` }]
    : [];
  return {
    key: id,
    kind: "incident",
    startMs,
    ...(endMs > 0 && { endMs }),
    title: cause,
    isBad: sites.length > 0,
    sites,
    subjects: [
      subjectId,
      ...outages.map(({ serviceId }) => serviceId),
      ...lostWrites.map(({ volume }) => volume),
    ],
    notes: [...steps, ...requests, ...losses],
  };
}

function releaseEntries(project: ProjectRecord): readonly TimelineEntry[] {
  return reportedRecord(project, true).releases.map((release) => {
    const atMs = Math.round(timestampMs(release.at));
    const result = resultOf(release);
    const commit = release.commit && `, commit ${release.commit}`;
    return {
      key: `${project.name}.${release.number}`,
      kind: "release",
      startMs: atMs,
      endMs: atMs,
      title: `Release ${release.number} of ${project.name}${result === "succeeded" ? "" : ` (${result})`}: ${changesOf(release) || "no changes"}`,
      isBad: result === "failed",
      sites: [],
      subjects: [project.name],
      notes: [{ text: `By ${authorOf(release)}${commit}` }],
    };
  });
}
