import { makeTaskUsage, makeUsageReport } from "../../src/model/generated/types.ts";
import { LOAD_INTERVAL_MS } from "../../src/model/labels/autoscaling.ts";
import type { MemberDeps } from "../../src/node/membership/member-deps.ts";
import type { Clock } from "../../src/system/clock.ts";
import { AutoscalingService } from "../../src/wire/generated/services.ts";
import type { SimEngineHost } from "./engine.ts";

/** Stands in for `LoadReporter`, which reads cgroups. */
export function loadReporting(
  engine: SimEngineHost,
  clock: Clock,
): Pick<MemberDeps, "reportUsage"> {
  const { cpusOf } = engine.options;
  if (!cpusOf) return {};
  return {
    async reportUsage(channel, signal) {
      while (!signal.aborted) {
        const tasks = engine.running.map(({ task }) =>
          makeTaskUsage({ taskId: task.id, cpus: cpusOf(task) }),
        );
        await channel
          .unary(AutoscalingService.ReportLoad, makeUsageReport({ tasks }), { signal })
          .catch(() => undefined);
        await clock.sleep(LOAD_INTERVAL_MS, signal);
      }
    },
  };
}
