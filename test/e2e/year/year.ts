import { messageOf } from "../../../src/base/errors.ts";
import type { Prng } from "../../../src/base/prng.ts";
import type { Chat } from "../sick/chat.ts";
import { isExcused, untilServing } from "./absences.ts";
import { openAlerts } from "./alerts.ts";
import { judge, missingUploads, type Finding } from "./checks.ts";
import { NOTICE_MS, isServed, missingOrders } from "./costs.ts";
import { SITES, type Evidence, type Survey, type Visit } from "./evidence.ts";
import { rolesOf, takeSurvey, watchStatus } from "./observe.ts";
import { awaitStandby, restoreService } from "./recover.ts";
import { Step, type Production, type YearEvent } from "./step.ts";
import { uncountedWaits } from "./truth.ts";
import { burdens, doomedPoints, promisedPoints } from "./upkeep.ts";

export interface Verdict {
  readonly evidence: Evidence;
  readonly findings: readonly Finding[];
}

/** Puts one cluster through events. Each step begins where the last one ended, so every visit counts. */
export class Year {
  readonly #production: Production;
  readonly #chat: Chat;
  readonly #lostOrders = new Set<number>();
  readonly #doomedPointsMs = new Set<number>();
  #survey: Survey;
  #visits: readonly Visit[] = [];
  #lasting: readonly string[] = [];
  #startMs = Date.now();

  constructor(production: Production, chat: Chat, survey: Survey) {
    this.#production = production;
    this.#chat = chat;
    this.#survey = survey;
  }

  /** Throws if the cluster cannot go on. */
  async endure(event: YearEvent, prng: Prng): Promise<Verdict> {
    const { laptop, servers } = this.#production;
    const step = new Step(this.#production, rolesOf(this.#production, this.#survey), prng);
    const errors: unknown[] = [];
    // Real events are days apart, so a power cut finds the last one's files on the disk.
    await Promise.all(servers.map(({ disk }) => disk.run('sync -f "$1"')));
    await step.sleep(1 + prng.below(4));
    let servedMs = 0;
    const statuses = await watchStatus(laptop, async () => {
      await event.run(step).catch((error: unknown) => errors.push(error));
      await restoreService(step, servers, errors);
      servedMs = Date.now();
      await awaitStandby(step, servedMs);
      await this.#awaitCounts(step);
    });
    const evidence = {
      ...(await this.#collect(step)),
      allowance: event.allowance,
      servedMs,
      statuses,
    };
    // A lasting fault counts against the event that caused it.
    const known = this.#lasting;
    this.#lasting = [...burdens(evidence.survey), ...missingUploads(evidence)];
    const findings = judge(evidence).filter(({ text }) => !known.includes(text));
    for (const { id } of missingOrders(evidence)) this.#lostOrders.add(id);
    for (const { atMs } of doomedPoints(evidence.survey)) this.#doomedPointsMs.add(atMs);
    this.#survey = evidence.survey;
    this.#startMs = evidence.endMs;
    this.#visits = evidence.visits;
    const failures = errors.map((error) => ({ check: "event", text: messageOf(error) }));
    return { evidence, findings: [...failures, ...findings] };
  }

  /** The proxies' counts reach an incident some time after their requests have ended. */
  async #awaitCounts(step: Step): Promise<void> {
    const { visitors, laptop } = this.#production;
    const areCounted = async (): Promise<boolean> => {
      const incidents = await laptop.incidents().catch(() => []);
      return uncountedWaits(visitors.since(this.#startMs), incidents).length === 0;
    };
    await step.within(NOTICE_MS / 1000, areCounted, 3);
  }

  async #collect(step: Step): Promise<Omit<Evidence, "allowance" | "servedMs" | "statuses">> {
    const { visitors } = this.#production;
    const { undos, deployments, previews, repairs } = step;
    const { web, uploads } = step.shop.main;
    const startMs = this.#startMs;
    const survey = await persist(step, () => takeSurvey(this.#production));
    const endMs = Date.now();
    const absences = step.absences.map((each) => untilServing(each, visitors.since(startMs)));
    await visitors.finish(new Set(), (visit) => isExcused({ ...visit, endMs }, absences));
    // Only an order that was confirmed before the stock is read must be in it.
    const orders = visitors.visits.filter(
      (visit) => visit.isOrder && isServed(visit) && !this.#lostOrders.has(visit.id),
    );
    return {
      startMs,
      endMs,
      survey,
      orders,
      absences,
      undos,
      deployments,
      previews,
      repairs,
      versions: { [SITES.web]: web.version, [SITES.uploads]: uploads.version },
      earlierVisits: this.#visits,
      stock: await persist(step, () => visitors.readStock()),
      visits: visitors
        .since(startMs)
        .filter((visit) => visit.startMs < endMs && !isExcused(visit, absences)),
      alerts: this.#chat.posts.filter(
        ({ state, atMs }) => state === "open" && atMs >= startMs && atMs < endMs,
      ),
      openAlerts: openAlerts(this.#chat.posts, startMs),
      earlierPoints: promisedPoints(this.#survey).filter(
        ({ atMs }) => !this.#doomedPointsMs.has(atMs),
      ),
    };
  }
}

/** Repeats a reading that an election or a restart has interrupted. */
async function persist<T>(step: Step, read: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await read();
    } catch (error) {
      if (attempt === 12) throw error;
      step.laptop.note(messageOf(error));
      await step.sleep(5);
    }
  }
}
