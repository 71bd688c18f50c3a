import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import { confirm, DECLINED } from "../../../../cli/prompts/confirm.ts";
import {
  findTakenPorts,
  type Publisher,
  type FreedPorts,
} from "../../../../cli/prompts/taken-ports.ts";
import { namesNode } from "../../../../model/constraint.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { effectLine, protectionEffects, type Effect } from "../../core/up/effects.ts";
import { composeNameOf, isJobService } from "./project-services.ts";

export interface NextSettings {
  readonly labels: Labels;
  readonly constraints: readonly string[];
}

/** Collects the effects of `up` or `rollback`, for one question before the first change. */
export class EffectList {
  readonly #context: CommandContext;
  readonly #asks: boolean;
  readonly #effects: Effect[] = [];

  constructor(context: CommandContext, flags: { readonly yes?: boolean; readonly plan?: boolean }) {
    this.#context = context;
    this.#asks = flags.yes !== true && flags.plan !== true;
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

  /** Prints the list, and asks on a terminal. */
  async confirm(): Promise<void> {
    const { stderr } = this.#context;
    for (const effect of this.#effects)
      stderr.write(`WARNING: ${escapeForTerminal(stderr, effectLine(effect))}\n`);
    if (!this.#asks || this.#effects.length === 0) return;
    const only = this.#effects.length === 1 ? this.#effects[0] : undefined;
    if ((await confirm(this.#context, only?.question ?? "Continue?")) === false)
      refuse(only?.refusal?.startsWith(DECLINED) === true ? only.refusal : DECLINED);
  }
}
