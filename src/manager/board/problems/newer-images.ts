import { listNames, textBefore } from "../../../base/text.ts";
import type { Problem } from "../../../model/board/messages.ts";
import { compareNames } from "../../../model/board/text.ts";
import type { Service } from "../../../model/generated/types.ts";
import { sourceOf } from "../../../model/images/kept.ts";
import type { CheckedService, TagFindings } from "../../../model/images/tag-checks.ts";
import { ownerOfStep, serviceKeyOf } from "../../../model/labels/stack-labels.ts";
import { wantsPool } from "../../../model/task/history.ts";
import { instantText } from "../../../model/time.ts";
import { stackNameOf } from "../outages/maintenance.ts";
import type { FoundRisk } from "../risks/risk-view.ts";
import { serviceName } from "../rows.ts";
import type { Situation } from "../situation.ts";

export const NEWER_IMAGES_KEY = "newer-images";
/** How long the notice may be posted to a chat. Outlasts an election, or a short outage of the chat. */
const NEWS_MS = 3_600_000;

/** One notice for all images, so that a chat gets one message. */
export function newerImageNotices({ tx, facts, nowMs }: Situation): readonly Problem[] {
  const findings = facts.tags?.(tx);
  const moved = sorted(findings?.checked ?? []).filter(({ check }) => check.movedMs > 0);
  const [first] = moved;
  if (!findings || !first) return [];
  const services = moved.map(({ service }) => service);
  const isOneProject = services.every((each) => stackNameOf(each) === stackNameOf(first.service));
  return [
    {
      key: NEWER_IMAGES_KEY,
      tone: "waiting",
      title: `There are newer images for ${listNames(services.map(serviceName))}`,
      detail: movedText(moved),
      ...(isOneProject
        ? updateSteps(services)
        : { advice: "For the command of each service:", command: "skein risks" }),
      isNews: Math.abs(nowMs - findings.newsMs) < NEWS_MS,
    },
  ];
}

export function newerImageAdvice({ checked }: TagFindings): readonly FoundRisk[] {
  const failed = sorted(checked).filter(({ check }) => check.failedMs > 0);
  const moved = sorted(checked).filter(({ check }) => check.movedMs > 0);
  return [
    ...moved.map((each): FoundRisk => ({
      key: `newer-image:${serviceName(each.service)}`,
      title: `There is a newer image for ${serviceName(each.service)}`,
      detail: movedText([each]),
      ...updateSteps([each.service]),
      serviceId: each.service.id,
    })),
    ...failed.slice(0, 1).map(({ service, check }): FoundRisk => ({
      key: "unchecked-images",
      title: `Skein cannot tell whether there are newer images for ${listNames(failed.map((each) => serviceName(each.service)))}`,
      detail: `${tagOf(service)} has not been checked since ${instantText(check.failedMs)}: ${check.error}.`,
      advice: "Skein tries again every day. To end the checks:",
      command: "skein swarm update --check-images off",
    })),
  ];
}

function movedText(moved: readonly CheckedService[]): string {
  const tags = [...new Set(moved.map(({ service }) => tagOf(service)))];
  const sinceMs = Math.min(...moved.map(({ check }) => check.movedMs));
  return `The registry has had another ${listNames(tags)} since ${instantText(sinceMs)}, which may have security fixes.`;
}

function updateSteps(services: readonly Service[]): Required<Pick<Problem, "advice" | "command">> {
  const keys = services.map((each) =>
    ownerOfStep(serviceKeyOf(stackNameOf(each), serviceName(each), each.spec.annotations.labels)),
  );
  const canUndo = services.some(({ spec }) => wantsPool(spec.annotations.labels));
  const [stack = ""] = services.map(stackNameOf);
  const undo = canUndo ? `"skein rollback -p ${stack} --data" can undo the update. ` : "";
  return {
    advice: `${undo}To update, run this in the project's folder:`,
    command: `skein up -p ${stack} --pull always ${[...new Set(keys)].join(" ")}`,
  };
}

function sorted(all: readonly CheckedService[]): readonly CheckedService[] {
  return all.toSorted((a, b) => compareNames(serviceName(a.service), serviceName(b.service)));
}

const tagOf = (service: Service): string => textBefore(sourceOf(service), "@");
