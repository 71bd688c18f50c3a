import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { DECLINED } from "../../../../cli/prompts/confirm.ts";
import {
  findTakenPorts,
  type Publisher,
  type FreedPorts,
} from "../../../../cli/prompts/taken-ports.ts";
import { namesNode } from "../../../../model/constraint.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import {
  effectLine,
  protectionEffects,
  type Effect,
  type Question,
} from "../../core/up/effects.ts";
import { composeNameOf, isJobService } from "../../core/project/project-services.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";

export interface ConsentFlags {
  readonly yes?: boolean | undefined;
  /** Prints the changes instead of making them. */
  readonly plan?: boolean | undefined;
}

export interface NextSettings {
  readonly labels: Labels;
  readonly constraints: readonly string[];
}

/** Collects the questions of `up` or `rollback`. All effects share one question, which comes last. */
export class EffectList {
  readonly #context: CommandContext;
  readonly #asks: boolean;
  readonly #effects: Effect[] = [];
  readonly #questions: Question[] = [];

  constructor(context: CommandContext, flags: ConsentFlags) {
    this.#context = context;
    this.#asks = flags.yes !== true && flags.plan !== true;
  }

  ask(question: Question): Question {
    this.#questions.push(question);
    return question;
  }

  /** Refuses at once if a script lacks `--yes`, so that it waits for no build. */
  add(effect: Effect): void {
    const isUnasked = this.#asks && !this.#context.ask && effect.sparesScripts !== true;
    if (isUnasked && effect.refusal !== undefined) refuse(effect.refusal);
    this.#effects.push(effect);
  }

  /** `nextOf` returns undefined for a service that stays as it is. */
  addProtection(
    stack: string,
    existing: readonly Service[],
    nextOf: (key: string) => NextSettings | undefined,
  ): void {
    const changes = existing.flatMap((service) => {
      const key = composeNameOf(stack, service);
      const next = nextOf(key);
      if (!next || isJobService(service)) return [];
      const { Labels: before, TaskTemplate: task } = service.Spec;
      const isTied =
        next.constraints.some(namesNode) && task.Placement?.Constraints?.some(namesNode) !== true;
      return { key, before, after: next.labels, isTied };
    });
    this.#effects.push(...protectionEffects(changes));
  }

  /** A script gets the daemon's warning when it writes the service. */
  async addTakenPorts(specs: readonly Publisher[], freed?: FreedPorts): Promise<void> {
    if (this.#asks && !this.#context.ask) return;
    const taken = await Promise.all(
      specs.map((spec) => findTakenPorts(this.#context, spec, freed)),
    );
    for (const text of taken.flat())
      this.#effects.push({
        cost: "an interruption",
        text: `takes a port: ${text}`,
        question: "Take these ports?",
      });
  }

  /** Returns all questions. If the effects need none, prints their warnings instead. */
  close(): readonly Question[] {
    const lines = this.#effects.flatMap((effect) => [
      `WARNING: ${effectLine(effect)}`,
      ...(effect.advice ?? []),
    ]);
    const only = this.#effects.length === 1 ? this.#effects[0] : undefined;
    const refusal = only?.refusal?.startsWith(DECLINED) === true ? only.refusal : DECLINED;
    if (this.#asks && this.#context.ask && lines.length > 0)
      this.ask({ lines, text: only?.question ?? "Continue?", refusal });
    else writeLines(this.#context.stderr, lines);
    return this.#questions;
  }
}
